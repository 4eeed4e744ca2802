/** VitePress's default theme, with system fonts, runnable samples and the slider for a run of the lab. */
import { onContentUpdated, type Theme, useData } from 'vitepress';
import DefaultTheme from 'vitepress/theme-without-fonts';
import { onMounted, watchEffect } from 'vue';
import { LabRun } from './lab-run.ts';
import { runSample } from './run-sample.ts';
import './style.css';

/** VitePress limits a query to 64 characters, which would cut off a whole question. */
function allowLongQueries({ target }: Event): void {
  if (target instanceof HTMLElement && target.id === 'localsearch-input') target.removeAttribute('maxlength');
}

export default {
  extends: DefaultTheme,
  enhanceApp: ({ app }) => void app.component('LabRun', LabRun),
  setup() {
    const { isDark } = useData();
    // The home layout has no main landmark for screen readers.
    onContentUpdated(() => document.querySelector('.VPHome')?.setAttribute('role', 'main'));
    onMounted(() => {
      document.addEventListener('click', (event) => void runSample(event));
      document.addEventListener('focusin', allowLongQueries);
      // The playground reads its theme from this entry.
      watchEffect(() => localStorage.setItem('theme', isDark.value ? 'dark' : 'light'));
    });
  },
} satisfies Theme;
