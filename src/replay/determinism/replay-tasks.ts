import { nativePlatform } from '../../platform/native/internal.ts';
import { type Properties, serveTasks, withProperties } from '../../threads/mod.ts';
import { type ReplayRequest, replayMember } from './replay-member.ts';

const tasks = {
  replay: ([request, properties]: readonly [ReplayRequest, Properties]) =>
    replayMember(withProperties(nativePlatform(), properties), request),
};

export type ReplayTasks = typeof tasks;

serveTasks(tasks);
