/// The page /orders/ID/live, which shows an order's status and history.
#pragma once

namespace shop {

inline constexpr const char* order_page = R"html(<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<link rel="icon" href="data:,">
<title>Order</title>
<style>
  :root { color-scheme: light dark; font: 1rem/1.6 system-ui, sans-serif; }
  body { max-width: 28rem; margin: 2rem auto; padding: 0 1rem; overflow-wrap: anywhere; }
  #status { font-size: 2rem; margin: 0; }
  #connection::before { content: "● "; color: darkorange; }
  #connection.live::before { color: seagreen; }
  li { border-top: 1px solid #8884; padding: .2rem 0; }
  time { float: right; }
</style>
<h1 id="title"></h1>
<p id="status" role="status"></p>
<p id="connection">connecting</p>
<ol id="history" aria-label="History"></ol>
<script type="module">
  const element = id => document.getElementById(id);
  const orderId = location.pathname.split("/")[2];
  document.title = element("title").textContent = `Order ${orderId}`;

  function showConnection(state) {
    element("connection").textContent = element("connection").className = state;
  }

  function showUpdate(event) {
    const {status, time} = JSON.parse(event.data);
    const row = document.createElement("li"), clock = document.createElement("time");
    clock.textContent = new Date(time).toLocaleTimeString();
    row.append(status, clock);
    element("history").append(row);
    element("status").textContent = status;
  }

  // An order that is older than the feed or its retention has a status, but no events.
  async function showStatusWithoutEvents() {
    if (element("history").hasChildNodes()) return;
    const order = await (await fetch(`/orders/${orderId}`)).json();
    if (!element("history").hasChildNodes())
      element("status").textContent = order.status ?? order.error;
  }

  function connect() {
    const startOver = () => element("history").replaceChildren();
    const source = new EventSource("events");
    source.addEventListener("open", startOver, {once: true});
    source.addEventListener("open", showStatusWithoutEvents);
    source.addEventListener("reset", startOver);
    source.addEventListener("status", showUpdate);
    source.onopen = () => showConnection("live");
    source.onerror = () => {
      showConnection("reconnecting");
      // The browser resumes by Last-Event-ID, but gives up after an error status such as 502.
      if (source.readyState === EventSource.CLOSED) setTimeout(connect, 1000);
    };
  }
  connect();
</script>
)html";

} // namespace shop
