import { itUpgrades } from './upgrade.ts';

itUpgrades({ commit: '65bcaec4', template: 'shop', active: 'the image' });
