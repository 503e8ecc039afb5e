// Runs once for all tabs that show a node, and tells them when there are new events.

const pause_milliseconds = 1000;

const tabs = new Set();
let headers = null; // the newest that the node has accepted
let is_following = false;

async function follow() {
  const stop = new AbortController();
  try {
    const answer = await fetch("/v1/events", { headers, signal: stop.signal });
    if (answer.status === 401) headers = null; // until a tab has another token
    if (!answer.ok) return;
    const reader = answer.body.getReader();
    while (!(await reader.read()).done) for (const tab of tabs) tab.postMessage("news");
  } catch {
    // The node has ended, or is away.
  } finally {
    stop.abort(); // else the connection may stay open
  }
}

async function follow_on() {
  if (is_following) return;
  is_following = true;
  while (headers) {
    await follow();
    await new Promise((done) => setTimeout(done, pause_milliseconds));
  }
  is_following = false;
}

onconnect = ({ ports: [tab] }) => {
  tabs.add(tab);
  tab.onmessage = ({ data }) => {
    headers = data;
    follow_on();
  };
};
