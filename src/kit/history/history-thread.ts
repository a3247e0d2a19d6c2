import type { ListenAddress } from '../../agrona/internal.ts';
import { nativePlatform } from '../../platform/native/internal.ts';
import { followDebugger, prepareDebugging, type Report, serveTasks } from '../../threads/mod.ts';
import type { SqlRequest } from '../sql/mod.ts';
import type { TextChunk, TextOptions } from '../transfer/mod.ts';
import { loadCode, loadModule } from './code.ts';
import { applyToCopy, type DryRunOptions } from './dry-run.ts';
import { CallSearch, findCall } from './find-calls.ts';
import { MemberLog } from './member-log.ts';
import { compareRules } from './new-rules.ts';
import type {
  HistoryOptions,
  HistoryProgress,
  LookOptions,
  NewRulesOptions,
  Progress,
  Source,
  WhatIfOptions,
  WhatIfProgress,
  When,
} from './results.ts';
import { StateReader } from './state-reader.ts';
import { compareVersions } from './what-if.ts';

const platform = nativePlatform();
let reader: StateReader | undefined;
let chunks: Iterator<TextChunk> | undefined;

const tasks = {
  async history([source, options]: readonly [Source, HistoryOptions], report: Report<HistoryProgress>) {
    using log = new MemberLog(platform, source.directory);
    return new CallSearch(log, await loadCode(source, log), options, report).run();
  },
  async call([source, id, inspect]: readonly [Source, string, ListenAddress | undefined], report: Report<Progress>) {
    if (inspect !== undefined) {
      prepareDebugging(inspect, undefined);
      followDebugger();
    }
    using log = new MemberLog(platform, source.directory);
    return findCall(log, await loadCode(source, log), id, report);
  },
  async dryRun([source, options]: readonly [Source, DryRunOptions], report: Report<Progress>) {
    using log = new MemberLog(platform, source.directory);
    return applyToCopy(log, await loadCode(source, log), options, report);
  },
  async whatIf([source, options]: readonly [Source, WhatIfOptions], report: Report<WhatIfProgress>) {
    using log = new MemberLog(platform, source.directory);
    const original = await loadCode(source, log);
    const other = await loadModule({ ...source, module: options.other }, platform);
    return compareVersions(log, [original, other], options, report);
  },
  async newRules([source, options]: readonly [Source, NewRulesOptions], report: Report<Progress>) {
    using log = new MemberLog(platform, source.directory);
    return compareRules(log, await loadCode(source, log), options, report);
  },
  async open([source, when]: readonly [Source, When | undefined], report: Report<Progress>) {
    using log = new MemberLog(platform, source.directory);
    const at = log.momentAt(when);
    const code = await loadCode(source, log);
    reader = new StateReader(log, code, at, report);
    return { at, warnings: [...code.warnings, ...log.warningsAbout(at)] };
  },
  look: ([path, options]: readonly [string, LookOptions], report: Report<Progress>) =>
    reader!.look(path, options, report),
  sql: (request: SqlRequest, report: Report<Progress>) => reader!.sql(request, report),
  nextChunk(options: TextOptions): TextChunk {
    chunks ??= reader!.tableText(options);
    return chunks.next().value;
  },
  follow(_: undefined, report: Report<Progress>) {
    reader!.follow(report);
    return reader!.at;
  },
};

export type HistoryTasks = typeof tasks;

serveTasks(tasks);
