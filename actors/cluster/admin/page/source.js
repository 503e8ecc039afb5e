// A value that the page polls while a visible panel needs it.

const pause_ms = 2000;
const pause_ms_max = 20000;
const late_ms = 3000;

// Loads never overlap. Two slow responses in a row lengthen the pause, so that the page does not add to an overload.
// A node that hangs gives at most one, so the page recovers as soon as the node does.
export class source {
  // `load(signal)` returns a promise of the value.
  constructor(load) {
    this.load = load;
    this.listeners = new Set();
    this.value = undefined; // It survives a failure.
    this.loaded_at = null;
    this.problem = "";
    this.is_late = false;
    this.request = null;
    this.is_outdated = false;
    this.timer = null;
    this.response_ms = 0; // of the previous load
  }

  // Calls `listener` after each change, until `signal` aborts.
  watch(listener, signal) {
    this.listeners.add(listener);
    signal.addEventListener("abort", () => {
      this.listeners.delete(listener);
      if (this.listeners.size === 0) this.stop();
    });
    if (this.listeners.size > 1) return;
    if (Date.now() - this.loaded_at > pause_ms_max) this.value = undefined;
    watched.add(this);
    this.refresh();
  }

  // Frees the connection, of which a browser has only six.
  stop() {
    watched.delete(this);
    clearTimeout(this.timer);
    if (this.request) this.request.abort();
    this.request = null;
  }

  publish(change) {
    Object.assign(this, change);
    for (const listener of this.listeners) listener();
  }

  async refresh() {
    this.is_outdated = this.request !== null;
    if (this.is_outdated) return;
    const request = (this.request = new AbortController());
    const begun = performance.now();
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.publish({ is_late: true }), late_ms);
    const { is_unanswered, ...outcome } = await this.load(request.signal).then((value) => ({ value, loaded_at: Date.now(), problem: "" }),
      (failure) => ({ problem: failure.message, is_unanswered: failure.is_unanswered }));
    if (request.signal.aborted) return;
    this.request = null;
    const response_ms = is_unanswered ? 0 : performance.now() - begun;
    const pause = Math.min(Math.max(pause_ms, 3 * Math.min(response_ms, this.response_ms)), pause_ms_max);
    this.response_ms = response_ms;
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.refresh(), this.is_outdated ? 0 : document.hidden ? 10 * pause : pause);
    this.publish({ ...outcome, is_late: false });
  }

  // Empty while the value is current.
  status() {
    const text = this.problem || (this.is_late ? "waiting for the node" : "");
    return text && this.value !== undefined ? `${text}; showing the data of ${new Date(this.loaded_at).toLocaleTimeString()}` : text;
  }
}

const watched = new Set();

export const refresh_all = () => watched.forEach((input) => input.refresh());
