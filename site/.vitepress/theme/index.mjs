import { inBrowser } from 'vitepress';
import DefaultTheme from 'vitepress/theme';
import { installTooltip } from './tooltip.mjs';
import './style.css';

export default {
  extends: DefaultTheme,
  enhanceApp() {
    if (inBrowser) {
      installTooltip();
    }
  },
};
