/**
 * # kit/wire
 *
 * What a gateway (`kit/http`) and its clients (`kit/remote`) exchange: tagged JSON, frames and errors. It runs in browsers.
 *
 * @module
 */

export { errorOf, errorValue, expiryOf, isTransient, UNAVAILABLE_CODES, withExpiry } from './errors.ts';
export {
  type CallFrame,
  type ClientFrame,
  type EventType,
  type GatewayFrame,
  HEARTBEAT_MS,
  type Ready,
  SOCKET_PROTOCOL,
  SOCKET_WINDOW,
  type Subscribe,
} from './frames.ts';
export { base64Of, escapedKey, fromJson, isOrdinary, tagged, toJson, tryFromJson, untagged } from './json.ts';
export { gatewayFailed, notApplied } from './not-applied.ts';
export { ANY_USER, OTHER_USER_STATUS, UNKNOWN_USER, USER_HEADER } from './user-tags.ts';
