import { itUpgrades } from './upgrade.ts';

itUpgrades({ commit: '96850643', template: 'shop', active: 'the image' });
