// The limit for `run`: frames over one TCP connection, with one thread on each side. All frames
// that one read brings get their responses in one write.
//
// usage: vs_erlang_tcp_node PORT
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <iostream>
#include <sstream>
#include <string>
#include <vector>

namespace {

constexpr std::uint32_t stream_batch = 1000;
constexpr std::uint32_t echoed_bytes_max = 1000;

struct frame_header {
  std::uint32_t bytes = 0;
  std::uint32_t is_request = 0;
};

void require(bool holds, const char* call) {
  if (!holds) {
    std::perror(call);
    std::_Exit(1);
  }
}

class connection {
public:
  explicit connection(int socket) : socket_(socket) {
    const int enabled = 1;
    require(::setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &enabled, sizeof enabled) == 0,
            "socket");
  }

  void add(frame_header header) {
    const auto begin = output_.size();
    output_.resize(begin + sizeof header + header.bytes);
    std::memcpy(output_.data() + begin, &header, sizeof header);
  }

  /// Writes all frames, reads once, and calls `on_frame` for each whole frame.
  template <class OnFrame>
  void exchange(const OnFrame& on_frame) {
    for (std::size_t written = 0; written < output_.size();) {
      const auto count = ::write(socket_, output_.data() + written, output_.size() - written);
      require(count > 0, "write");
      written += static_cast<std::size_t>(count);
    }
    output_.clear();
    const auto count = ::read(socket_, input_.data() + filled_, input_.size() - filled_);
    if (count <= 0)
      std::_Exit(0);
    filled_ += static_cast<std::size_t>(count);
    std::size_t next = 0;
    for (frame_header header; filled_ - next >= sizeof header;
         next += sizeof header + header.bytes) {
      std::memcpy(&header, input_.data() + next, sizeof header);
      if (filled_ - next < sizeof header + header.bytes)
        break;
      on_frame(header);
    }
    filled_ -= next;
    if (next > 0)
      std::memmove(input_.data(), input_.data() + next, filled_);
  }

private:
  const int socket_;
  std::vector<char> output_;
  std::vector<char> input_ = std::vector<char>(std::size_t{2} << 20U);
  std::size_t filled_ = 0;
};

[[noreturn]] void serve(int listener) {
  for (connection client{::accept(listener, nullptr, nullptr)};;)
    client.exchange([&](frame_header header) {
      if (header.is_request != 0)
        client.add({header.bytes <= echoed_bytes_max ? header.bytes : 8, 0});
    });
}

void run_load(connection& server, std::istream& arguments) {
  using steady = std::chrono::steady_clock;
  std::string kind;
  int milliseconds = 0;
  int in_flight = 0;
  std::uint32_t bytes = 0;
  arguments >> kind >> milliseconds >> in_flight >> bytes;
  const auto one_way = kind == "stream" ? stream_batch : 0;
  const auto start_request = [&] {
    for (std::uint32_t count = 0; count < one_way; ++count)
      server.add({bytes, 0});
    server.add({one_way > 0 ? 0 : bytes, 1});
  };
  const auto begin = steady::now();
  for (int count = 0; count < in_flight; ++count)
    start_request();
  std::uint64_t completed = 0;
  while (in_flight > 0) {
    const bool continues = steady::now() < begin + std::chrono::milliseconds{milliseconds};
    server.exchange([&](frame_header) {
      completed += one_way > 0 ? one_way : 1;
      if (continues)
        start_request();
      else
        --in_flight;
    });
  }
  const auto took = std::chrono::duration_cast<std::chrono::microseconds>(steady::now() - begin);
  std::cout << "= " << completed << ' ' << took.count() << std::endl;
}

} // namespace

int main(int argc, char** argv) {
  require(argc == 2, "expected a port");
  const auto port = static_cast<std::uint16_t>(std::stoi(argv[1]));
  const sockaddr_in address{AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {}};
  const auto* generic = reinterpret_cast<const sockaddr*>(&address);
  const int socket = ::socket(AF_INET, SOCK_STREAM, 0);
  std::string line;
  std::getline(std::cin, line);
  const bool is_server = line == "serve";
  require(is_server ? ::bind(socket, generic, sizeof address) == 0 && ::listen(socket, 1) == 0
                    : ::connect(socket, generic, sizeof address) == 0,
          "bind or connect");
  std::cout << "= " << std::endl;
  if (is_server)
    serve(socket);
  for (connection server{socket}; std::getline(std::cin, line);) {
    std::istringstream arguments{line.substr(line.find(' '))};
    run_load(server, arguments);
  }
}
