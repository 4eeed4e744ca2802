/** A slider over the time of a lab run. It moves a cursor across the picture, and selects the matching event in a list. */
import { useData, withBase } from 'vitepress';
import { defineComponent, h, onMounted, ref, watch } from 'vue';

/** Written by build/site/lab-run.ts. Positions are percentages of the picture's width. */
interface Run {
  readonly start: number;
  readonly end: number;
  readonly events: readonly { text: string; time: string; percent: number; isViolation: boolean }[];
}

export const LabRun = defineComponent(() => {
  const { start, end, events }: Run = useData().frontmatter.value.labRun;
  const list = ref<HTMLElement>();
  const current = ref(0);
  const percent = ref(start);

  const select = (index: number, position?: number): void => {
    current.value = Math.min(Math.max(index, 0), events.length - 1);
    percent.value = position ?? events[current.value]?.percent ?? start;
  };
  const onInput = ({ target }: Event): void => {
    const position = (target as HTMLInputElement).valueAsNumber;
    select(
      events.findLastIndex((event) => event.percent <= position),
      position,
    );
  };
  const onKeydown = (event: KeyboardEvent): void => {
    const step = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
    if (step === undefined) return;
    event.preventDefault();
    select(current.value + step);
  };
  const scrollToCurrent = (): void => {
    const item = list.value?.children[current.value];
    if (item instanceof HTMLElement) list.value?.scrollTo(0, item.offsetTop - list.value.clientHeight / 2);
  };
  select(events.findIndex(({ isViolation }) => isViolation));
  onMounted(scrollToCurrent);
  watch(current, scrollToCurrent);

  const slider = () =>
    h('input', {
      ...{ type: 'range', min: start, max: end, step: 0.01, value: percent.value, onInput, onKeydown },
      style: { marginLeft: `calc(${start}% - 8px)`, width: `calc(${end - start}% + 16px)` },
      'aria-label': 'Time in the run',
      'aria-valuetext': `${events[current.value]?.time} ${events[current.value]?.text}`,
    });
  const items = () =>
    events.map(({ text, time, isViolation }, index) =>
      h(
        'li',
        {
          class: { violation: isViolation },
          'aria-current': index === current.value,
          onClick: () => select(index),
        },
        [h('time', time), ` ${text}`],
      ),
    );
  return () =>
    h('div', { class: 'lab-run' }, [
      h('figure', [
        h('img', { src: withBase('/lab-run.svg'), alt: 'A timeline of the clients and Redis servers' }),
        h('i', { style: { left: `${percent.value}%` } }),
      ]),
      slider(),
      h('ol', { ref: list, tabindex: 0, 'aria-label': 'Events' }, items()),
    ]);
});
