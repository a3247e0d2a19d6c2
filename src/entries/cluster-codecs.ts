/**
 * # cluster/codecs
 *
 * Decodes the header that a cluster puts before each message of a session, for programs that read such messages from a subscription.
 *
 * @module aeron-ts/cluster/codecs
 */
export {
  EventCode,
  MessageHeaderDecoder,
  MessageHeaderEncoder,
  SessionMessageHeaderDecoder,
} from '../cluster/codecs/mod.ts';
