import { workerData } from 'node:worker_threads';
import { libc } from './libc.ts';
import { NativeMemory } from './native-memory.ts';
import { AlarmState, type ToAlarm } from './readable-alarm.ts';

const POLLIN = 1;
/** A process that exits has to wait for the system call. */
const LONGEST_WAIT_MS = 100;

const { descriptor, state } = workerData as ToAlarm;
const request = new NativeMemory(8);
const words = new Int32Array(request.arrayBuffer);
const address = BigInt(request.address);
Atomics.compareExchange(state, 0, AlarmState.STARTING, AlarmState.OFF);
for (let seen = Atomics.load(state, 0); seen !== AlarmState.CLOSED; seen = Atomics.load(state, 0)) {
  words[0] = descriptor;
  words[1] = POLLIN;
  if (seen === AlarmState.OFF) {
    Atomics.wait(state, 0, AlarmState.OFF);
  } else if (libc().poll(address, 1, LONGEST_WAIT_MS) !== 0) {
    Atomics.compareExchange(state, 0, AlarmState.SET, AlarmState.OFF);
    Atomics.notify(state, 0);
  }
}
