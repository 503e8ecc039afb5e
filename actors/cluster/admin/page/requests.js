// Requests to the node, and the token that it may want.

import { at, set_text } from "./elements.js";
import { parse_exactly } from "./format.js";

// Longer than the node waits for the owner of an entity.
const patience_milliseconds = 20_000;

let token = sessionStorage.getItem("token") ?? "";

// The header carries bytes: those of the token's file.
const bytes_of = (text) => String.fromCharCode(...new TextEncoder().encode(text));

export const authorization = () => (token ? { Authorization: `Bearer ${bytes_of(token)}` } : {});

function accepted() {
  at("login").hidden = true;
  at("content").hidden = false;
  at("sign-out").hidden = !token;
  if (token) sessionStorage.setItem("token", token);
}

// Forgets the token, so that it is not sent again and again.
function refused() {
  at("login").hidden = false;
  at("content").hidden = at("sign-out").hidden = true;
  if (token) set_text(at("refused"), "Invalid token.");
  token = "";
  sessionStorage.removeItem("token");
}

// Throws an error with a text for people. The error also has `is_unanswered`, or the `code` with which the node has refused the request.
export async function send(path, { headers, signal, ...options } = {}) {
  const request = new AbortController();
  for (const cause of [signal, AbortSignal.timeout(patience_milliseconds)]) cause?.addEventListener("abort", () => request.abort());
  signal?.throwIfAborted();
  const sent = token;
  let answer;
  try {
    answer = await fetch(path, { ...options, headers: { ...headers, ...authorization() }, signal: request.signal });
  } catch {
    throw Object.assign(new Error("the node does not respond"), { is_unanswered: true });
  }
  if (sent === token && answer.ok) accepted();
  if (sent === token && answer.status === 401) refused();
  if (answer.ok) return answer;
  if (answer.status === 401) throw new Error("the node requires its admin token");
  const problem = await answer.json().catch(() => ({}));
  throw Object.assign(new Error(problem.detail ?? `${path} failed with status ${answer.status}`), { code: problem.code });
}

export const get_json = async (path, signal) => (await send(path, { signal })).json();

// The views poll, so they load at most about 16 000 entries or 16 MiB.
const pages_max = 16;

// Returns the entries of a route of the shared state, and whether further pages follow.
export async function get_pages(path) {
  const entries = [];
  let next = "";
  for (let count = 0; next !== null && count < pages_max; count++) {
    const page = await get_json(`${path}?after=${encodeURIComponent(next)}`);
    entries.push(...page.entries);
    next = page.next;
  }
  return { entries, has_more: next !== null };
}

// For states, messages and events, whose integers must stay exact. A store without an inbox or a feed is no fault, so with
// `is_optional` the result is then `{ unsupported: reason }`.
export async function get_contents(path, signal, is_optional = true) {
  try {
    return parse_exactly(await (await send(path, { signal })).text());
  } catch (failure) {
    if (is_optional && failure.code === "disabled") return { unsupported: `Not available: ${failure.message.replace(/^disabled: /, "")}` };
    throw failure;
  }
}

// Calls `then` when there is another token to try.
export function on_login(then) {
  at("login").addEventListener("submit", (event) => {
    event.preventDefault();
    // What is copied often has spaces, line ends or invisible characters around it.
    token = at("token").value.replace(/^[\s\p{C}]+|[\s\p{C}]+$/gu, "");
    set_text(at("refused"), token ? "" : "The token is empty.");
    then();
  });
}

// The reload also removes the node's data from the page.
at("sign-out").addEventListener("click", () => {
  token = "";
  sessionStorage.removeItem("token");
  location.reload();
});
