import { defineService, topicCursor } from '../../src/kit/mod.ts';
import { reports } from './reports.ts';

export const watchedReports = defineService({
  name: 'watched',
  state: reports.state,
  commands: { add: reports.commands.add },
  queries: {
    report: (state, ms: number, ctx) => ({
      count: reports.queries.report(state, ms),
      cursor: topicCursor(ctx, 'counts'),
    }),
  },
});
