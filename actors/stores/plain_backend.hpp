/// The backend of a store that only loads and writes, without conditions.
#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <utility>
#include <vector>

#include "actors/stores/store_backend.hpp"

namespace caf_gossip {

/// Serves one entity type, on one thread.
class plain_backend final : public store_backend {
public:
  /// The store counts as down when this many single writes fail before one succeeds.
  static constexpr std::size_t failures_until_down = 8;

  explicit plain_backend(std::shared_ptr<entity_store> store)
      : store_backend(store_traits{}), store_(std::move(store)) {}

  [[nodiscard]] std::vector<detail::store_reply>
  execute(detail::store_lane lane, std::span<const typed_request> parts) override;

private:
  [[nodiscard]] detail::load_reply load(const typed_request& part);
  [[nodiscard]] detail::write_reply write(const typed_request& part);
  [[nodiscard]] expected<void> save_all(const typed_request& part,
                                        std::span<const store_write> writes);
  [[nodiscard]] std::vector<write_result> write_singly(const typed_request& part,
                                                       std::span<const store_write> writes,
                                                       const error& batch_error);

  const std::shared_ptr<entity_store> store_;
  /// Where the next `write_singly` begins, so that refused rows cannot block the others for ever.
  std::size_t rotation_ = 0;
};

} // namespace caf_gossip
