/**
 * On x64 the processor keeps stores in order, so a plain store is a release store. On other processors a fence must
 * come before it. JavaScript has no fences; an atomic read-modify-write of a scratch word has the same effect.
 */
const architecture: string | undefined = (globalThis as { process?: { arch?: string } }).process?.arch;

/** Whether plain accesses are sufficiently ordered, so that atomic ones, which cost more, are not needed. */
export const storesAreOrdered = architecture === undefined || architecture === 'x64' || architecture === 'ia32';
// Ordinary web pages have no SharedArrayBuffer, and so no other thread to order memory for.
const scratch = new Int32Array(new (globalThis.SharedArrayBuffer ?? ArrayBuffer)(8));

function fence(): void {
  Atomics.add(scratch, 0, 0);
}

function nothing(): void {}

/** Orders all earlier loads and stores before all later stores. */
export const releaseFence: () => void = storesAreOrdered ? nothing : fence;

/** Orders all earlier loads before all later loads and stores. */
export const acquireFence: () => void = storesAreOrdered ? nothing : fence;
