/**
 * # kit/wire
 *
 * What a gateway (`kit/http`) and its clients (`kit/remote`) exchange: tagged JSON, frames and errors. It runs in browsers.
 *
 * @module
 */
export {
  type CallFrame,
  type ClientFrame,
  type EventType,
  type GatewayFrame,
  HEARTBEAT_MS,
  isTransient,
  SOCKET_PROTOCOL,
  SOCKET_WINDOW,
  type Subscribe,
} from './frames.ts';
export { base64Of, escapedKey, fromJson, isOrdinary, toJson, untagged } from './json.ts';
export { gatewayFailed, notApplied } from './not-applied.ts';
