/// Certificates for tests, made with the commands that docs/operate/security.md tells.
#pragma once

#include <cstdlib>
#include <filesystem>
#include <stdexcept>
#include <string>

#include "caf_gossip/net/transport.hpp"

namespace caf_gossip::test {

/// An authority with its certificates in a folder that is removed at the end.
class certificate_authority {
public:
  /// With `above`, that one has signed its certificate.
  explicit certificate_authority(const certificate_authority* above = nullptr) {
    if (::mkdtemp(folder_.data()) == nullptr)
      throw std::runtime_error{"cannot make " + folder_};
    make("authority", above == nullptr ? "" : signed_by(*above));
  }

  ~certificate_authority() { std::filesystem::remove_all(folder_); }

  certificate_authority(const certificate_authority&) = delete;
  certificate_authority& operator=(const certificate_authority&) = delete;

  /// Makes the certificate of a node that speaks for these hosts, as in "IP:127.0.0.1,DNS:a".
  [[nodiscard]] net::certificate_files issue(const std::string& name,
                                             const std::string& hosts = "IP:127.0.0.1") const {
    make(name, signed_by(*this) + " -addext basicConstraints=critical,CA:FALSE"
                   + " -addext 'subjectAltName=" + hosts + "'");
    return {path(name + ".pem"), path(name + ".key"), path("authority.pem")};
  }

  /// Replaces the certificate of a node by one that ends when it begins.
  void expire(const std::string& name) const {
    run("openssl req -new -subj /CN=expired -key '" + path(name + ".key")
        + "' | openssl x509 -req -days 0 -out '" + path(name + ".pem") + "'" + signed_by(*this));
  }

  [[nodiscard]] std::string path(const std::string& file) const { return folder_ + "/" + file; }

private:
  static std::string signed_by(const certificate_authority& who) {
    return " -CA '" + who.path("authority.pem") + "' -CAkey '" + who.path("authority.key") + "'";
  }

  void make(const std::string& name, const std::string& more) const {
    run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 365"
        " -subj '/CN="
        + name + "' -keyout '" + path(name + ".key") + "' -out '" + path(name + ".pem") + "'"
        + more);
  }

  void run(std::string command) const {
    command += " 2>'" + path("log") + "'";
    if (std::system(command.c_str()) != 0) // NOLINT(concurrency-mt-unsafe)
      throw std::runtime_error{"failed: " + command};
  }

  std::string folder_ =
      (std::filesystem::temp_directory_path() / "caf_gossip_certificates_XXXXXX").string();
};

} // namespace caf_gossip::test
