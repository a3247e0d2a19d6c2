/** The links of a call, which only `CallQueue` writes. A call is in one queue at most. */
export interface QueuedCall {
  queue?: object | undefined;
  previous?: this | undefined;
  next?: this | undefined;
}

/** A FIFO queue from which any call can be removed in constant time. */
export class CallQueue<Call extends QueuedCall> {
  first: Call | undefined;
  last: Call | undefined;
  length = 0;

  has(call: Call): boolean {
    return call.queue === this;
  }

  push(call: Call): void {
    call.queue = this;
    this.#link(this.last, call);
    this.last = call;
    this.length++;
  }

  /** @param successor a call in this queue */
  insertBefore(call: Call, successor: Call): void {
    call.queue = this;
    this.#link(successor.previous, call);
    this.#link(call, successor);
    this.length++;
  }

  pushAll(calls: readonly Call[]): void {
    for (const call of calls) {
      this.push(call);
    }
  }

  /** Returns whether the call was in this queue. */
  remove(call: Call): boolean {
    if (!this.has(call)) {
      return false;
    }
    this.#link(call.previous, call.next);
    call.queue = undefined;
    call.previous = undefined;
    call.next = undefined;
    this.length--;
    return true;
  }

  takeAll(): Call[] {
    const calls: Call[] = [];
    for (let call = this.first; call !== undefined; call = this.first) {
      this.remove(call);
      calls.push(call);
    }
    return calls;
  }

  #link(previous: Call | undefined, next: Call | undefined): void {
    if (previous === undefined) {
      this.first = next;
    } else {
      previous.next = next;
    }
    if (next === undefined) {
      this.last = previous;
    } else {
      next.previous = previous;
    }
  }
}
