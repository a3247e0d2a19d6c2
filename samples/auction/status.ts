import { dispatch, type Messages } from './generated/messages.ts';

export type Status = Messages['Status'];

export function decodeStatus(bytes: Uint8Array): Status {
  return dispatch(bytes, {
    Status: (status) => status,
    otherwise({ text }) {
      throw new Error(text);
    },
  });
}
