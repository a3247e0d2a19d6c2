import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { pino } from 'pino';
import { connect, serve } from '../../src/kit/mod.ts';
import { Place, until } from '../robustness/place.ts';
import { freeTcpPort } from './http/bank-processes.ts';
import { notes } from './http/notes.ts';
import { untilStatus } from './http/until-status.ts';
import { MemberProcesses } from './member-processes.ts';

describe('a served member', () => {
  for (const module of [new URL('./http/notes.js', import.meta.url), undefined]) {
    it(`logs to pino and serves metrics ${module ? 'from a worker thread' : 'in this thread'}`, async (test) => {
      const place = new Place();
      test.after(() => place.clear());
      const { members, dir } = new MemberProcesses(place, 1);
      const lines: string[] = [];
      const logger = pino({}, { write: (line) => lines.push(line) });
      const monitor = `127.0.0.1:${await freeTcpPort()}`;
      await assert.rejects(serve(notes, { member: 0, members, dir, monitor: 'here' }), /'here' must be a port/);
      await using member = await serve(notes, { member: 0, members, dir, module, logger, monitor });
      await using client = await connect<typeof notes>({ members });

      await assert.rejects(client.fail());
      const entry = JSON.parse(
        await until('the error is logged', () => lines.find((line) => line.includes('a secret'))),
      );
      assert.deepEqual(
        [entry.level, entry.service, entry.member, entry.component],
        [50, 'notes', 0, "service 'notes'"],
      );

      assert.match(await untilStatus(200, () => fetch(`http://${monitor}/readyz`)), /"role":"LEADER"/);
      assert.match(await (await fetch(`http://${monitor}/metrics`)).text(), /^aeron_\w+commit_position\w*\{/m);
      await client.close();
      await member.close();
      await assert.rejects(fetch(`http://${monitor}/healthz`));
    });
  }
});
