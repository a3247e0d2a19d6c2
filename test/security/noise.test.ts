import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { PacketCipher } from '../../src/protocol/internal.ts';
import { initiate, readInitiation } from '../../src/protocol/security/noise.ts';
import { counterOf } from '../../src/protocol/security/packets.ts';
import { cryptography as portable } from './keys.ts';

const hex = (text: string) => Buffer.from(text, 'hex');

// The vector for Noise_NKpsk2_25519_AESGCM_SHA256 in vectors/cacophony.txt of github.com/haskell-cryptography/cacophony.
const PROLOGUE = hex('4a6f686e2047616c74');
const PSK = hex('54686973206973206d7920417573747269616e20706572737065637469766521');
const INITIATOR_EPHEMERAL = hex('893e28b9dc6ca8d611ab664754b8ceb7bac5117349a4439a6b0569da977c464a');
const RESPONDER_STATIC = hex('4a3acbfdb163dec651dfa3194dece676d437029c62a408b4c5ea9114246e4893');
const RESPONDER_EPHEMERAL = hex('bbdb4cdbd309f1a1f2e1456967fe288cadd6f712d65dc7b7793d5e63da6b375b');
const [FIRST, SECOND, ...TRANSPORT] = [
  [
    '4c756477696720766f6e204d69736573',
    'ca35def5ae56cec33dc2036731ab14896bc4c75dbb07a61f879f8e3afa4c79441372996b9fb0c5c3271739e786f16cfb28d341b8f05d48cce66ec3187f514b21',
  ],
  [
    '4d757272617920526f746862617264',
    '95ebc60d2b1fa672c1f46a8aa265ef51bfe38e7ccb39ec5be34069f14480884389b3114961b78a8a502181844ef7518ad75ba0193415b9158915f8ed7ed53f',
  ],
  ['462e20412e20486179656b', '8dd7ee54c9473a2bceb5f8f9e83a4c636cb7449a4f7ce881cf10ef'],
  ['4361726c204d656e676572', '9e6902993fb2ea472f21b64ed0fa6c83acb4e4711b682f1fe0125d'],
  ['4a65616e2d426170746973746520536179', '572fa68d8f6bb74441e94df5d6de6d6b53923820d3d0dd0b2c3f300788476e8297'],
  [
    '457567656e2042f6686d20766f6e2042617765726b',
    '942186d3c959ef1deaccd42ce40136ac2041241076358e31152677148d65a58831d7944b41',
  ],
] as const;

const platform = nativePlatform();

for (const [name, cryptography] of [
  ['node:crypto', portable],
  ['the native platform', platform.cryptography!],
] as const) {
  describe(`Noise with ${name}`, () => {
    const cipher = new PacketCipher(platform, cryptography, 256);
    const plain = platform.allocate(64);

    it('matches the published test vector, in the handshake and in data packets', () => {
      const own = cryptography.keyPair(RESPONDER_STATIC);
      const first = initiate(
        cryptography,
        PROLOGUE,
        own.publicKey,
        cryptography.keyPair(INITIATOR_EPHEMERAL),
        hex(FIRST[0]),
      );
      const read = readInitiation(cryptography, PROLOGUE, own, first.message)!;
      assert.deepEqual(
        [read.payload, first.message].map((it) => it.toHex()),
        FIRST,
      );
      const responder = read.respond(cryptography.keyPair(RESPONDER_EPHEMERAL), PSK, hex(SECOND[0]));
      assert.equal(first.finish(responder.message, new Uint8Array(32)), undefined);
      const initiator = first.finish(responder.message, PSK)!;
      assert.deepEqual(
        [initiator.payload, responder.message].map((it) => it.toHex()),
        SECOND,
      );
      TRANSPORT.forEach(([payload, ciphertext], i) => {
        const [{ sendKey }, { receiveKey }] = i % 2 === 0 ? [initiator, responder] : [responder, initiator];
        new Uint8Array(plain.arrayBuffer).set(hex(payload));
        const length = cipher.seal({ sendKey, remoteIndex: 1 }, 0, i >> 1, plain, 0, payload.length / 2, 0);
        assert.equal(cipher.buffer.u8.subarray(16, length).toHex(), ciphertext);
        assert(cipher.open(receiveKey, cipher.memory, cipher.buffer, 0, length));
        assert.equal(cipher.buffer.u8.subarray(0, payload.length / 2).toHex(), payload);
      });
    });

    it('refuses a change to any byte of the nonce, the ciphertext or the tag, and then opens a good packet', () => {
      for (const length of [0, 40]) {
        const end = length + 32;
        for (let at = 8; at <= end; at++) {
          cipher.seal({ sendKey: PSK, remoteIndex: 1 }, 1, 2 ** 40 + at, plain, 0, length, 0);
          assert.equal(counterOf(cipher.buffer, 0), 2 ** 40 + at);
          cipher.buffer.u8[at]! ^= 1;
          assert.equal(cipher.open(PSK, cipher.memory, cipher.buffer, 0, end), at === end);
        }
      }
    });

    it('refuses a public key of low order', () => {
      assert.equal(cryptography.keyPair(RESPONDER_STATIC).agree(new Uint8Array(32)), undefined);
    });
  });
}
