import { itUpgrades } from './upgrade.ts';

itUpgrades({ commit: '96850643', template: 'ledger', active: 'a deploy' });
