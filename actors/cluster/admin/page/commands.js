// Retries and discards durable messages. These are the only changes that the page makes.

import { at, beginning, count_of, isolated, set_text } from "./elements.js";
import { is_queue, is_service } from "./figures.js";
import { button, query_of } from "./panels.js";
import { send } from "./requests.js";
import { refresh_all } from "./source.js";

const discard_warning = "This cannot be undone. The sender is not notified, except that a durable request is refused.";
const response_warning = "This cannot be undone. The entity will keep waiting for this response.";
const event_warning = "The follower will miss this event until it is rebuilt, and continues with the later events of its source.";
const bulk_warning = `${discard_warning} A follower will miss its discarded events until it is rebuilt, `
  + "and an entity will keep waiting for a discarded response.";
const refusal_warning = "The caller will act as if nothing has happened, but an earlier attempt may have taken effect. "
  + "Look the idempotency key up in the outside system first.";

let is_running = false;

function report(text, is_bad = false) {
  set_text(at("outcome"), text);
  at("outcome").classList.toggle("bad", is_bad);
}

// Changes one page after the other. `outcome` is the field of the response that counts the messages.
async function change_messages(method, route, type, selection, outcome) {
  if (is_running) return report("Wait for the previous command, and try again.", true);
  is_running = true;
  let total = 0;
  const are_calls = selection.id ? is_queue(selection.id) : is_service(type);
  const [noun, verb] = are_calls ? ["call", outcome === "discarded" ? "refused" : outcome] : ["message", outcome];
  const progress = (count) => `${count_of(count, noun)} ${verb}`;
  try {
    let after = "";
    do {
      report(total > 0 ? `${progress(total)} so far…` : "Working…");
      const page = await (await send(route + encodeURIComponent(type), { method, body: query_of({ ...selection, after, limit: 1000 }) })).json();
      total += page[outcome];
      after = page.next;
    } while (after);
    report(total > 0 ? `${progress(total)}.` : `No ${noun} was ${verb}: none matches any longer, or the command skips it.`, total === 0);
  } catch (failure) {
    report(`The command has failed${total > 0 ? ` after ${progress(total)}` : ""}: ${failure.message}. Check the list before you repeat it.`, true);
  }
  is_running = false; // eslint-disable-line require-atomic-updates
  refresh_all();
}

const retry = (type, selection) => change_messages("POST", "/v1/retry-messages/", type, selection, "retried");
const discard = (type, selection) => change_messages("DELETE", "/v1/messages/", type, selection, "discarded");

// Opens the dialog. `run` gets the reason.
function confirm_command({ verb, subject, warning, has_reason }, run) {
  set_text(at("question"), `${verb} ${subject}?`);
  set_text(at("warning"), warning);
  set_text(at("confirm"), verb);
  at("reason").value = "";
  at("reason").hidden = !has_reason;
  at("cancel").onclick = () => at("dialog").close();
  at("confirmation").onsubmit = (event) => {
    event.preventDefault();
    at("dialog").close();
    run(at("reason").value);
  };
  at("dialog").showModal();
}

// The selection includes the state, so that a message which another operator has just retried is not discarded.
export function message_buttons({ type, id, position, state, kind }) {
  const selection = { id, position, state };
  const question = is_queue(id) ? { verb: "Refuse", subject: `call ${position}`, warning: refusal_warning, has_reason: true } : {
    verb: "Discard", subject: `message ${position} to ${isolated(type)} ${isolated(beginning(id, 60))}`,
    warning: { response: response_warning, refusal: response_warning, event: event_warning }[kind] ?? discard_warning, has_reason: kind === "request",
  };
  return [kind !== "report" && button("Retry", () => retry(type, selection)),
    button(question.verb, () => confirm_command(question, (reason) => discard(type, { ...selection, reason })), "danger")];
}

export function bulk_buttons({ type }) {
  const selection = { all: true, state: "parked" };
  const subject = `all dead letters of ${isolated(type)}`;
  const ask = (verb, warning, command) => () => confirm_command({ verb, subject, warning }, () => command(type, selection));
  return [button("Retry all", ask("Retry", "Fix the cause first. A message that has crashed its host can do so again.", retry)),
    button("Discard all", ask("Discard", is_service(type) ? refusal_warning : bulk_warning, discard), "danger")];
}
