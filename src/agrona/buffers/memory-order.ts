/**
 * On x64 the processor keeps stores in order, so a plain store is a release store. On other processors a fence must
 * come before it.
 */
const architecture: string | undefined = (globalThis as { process?: { arch?: string } }).process?.arch;

/** Whether plain accesses are sufficiently ordered, so that atomic ones, which cost more, are not needed. */
export const storesAreOrdered = architecture === undefined || architecture === 'x64' || architecture === 'ia32';
// Ordinary web pages have no SharedArrayBuffer, and so no other thread to order memory for.
const scratch = new Int32Array(new (globalThis.SharedArrayBuffer ?? ArrayBuffer)(8));

/**
 * JavaScript has no fences. On arm64, V8 compiles these two calls to STLR and LDAR, which Arm's memory model orders as follows:
 *
 *     all earlier accesses ─▶ STLR      a store-release comes after everything before it
 *                     STLR ─▶ LDAR      a load-acquire comes after an earlier store-release
 *                     LDAR ─▶ all later accesses
 *
 * The order is transitive, so the pair is a full barrier. One `Atomics.add` is not: it may be LDAXR and then STLXR, so an earlier
 * access can pass the load while a later one passes the store.
 */
function fence(): void {
  Atomics.store(scratch, 0, 0);
  Atomics.load(scratch, 0);
}

function nothing(): void {}

/** Orders all earlier loads and stores before all later stores. */
export const releaseFence: () => void = storesAreOrdered ? nothing : fence;

/** Orders all earlier loads before all later loads and stores. */
export const acquireFence: () => void = storesAreOrdered ? nothing : fence;
