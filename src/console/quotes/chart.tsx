import {
  createChart,
  createSeriesMarkers,
  HistogramSeries,
  LineSeries,
  LineStyle,
  LineType,
  type AutoscaleInfo,
  type ChartOptions,
  type DeepPartial,
  type IChartApi,
  type ISeriesApi,
  type LineData,
  type LineSeriesPartialOptions,
  type SeriesMarker,
  type Time,
  type UTCTimestamp,
  type WhitespaceData,
} from 'lightweight-charts';
import { useEffect, useRef, useState, useSyncExternalStore, type ReactElement } from 'react';
import { afterPaint } from '../frame/after-paint';

/** Numbers are only drawn here, so they may be doubles. */
export interface Point {
  /** Unix time in ms. */
  readonly at: number;
  readonly value: number;
}

export interface Line {
  readonly name: string;
  readonly points: readonly Point[];
}

/** A fill. It is a mark at its own price, and never a part of a line. */
export interface Trade extends Point {
  readonly side: string;
  readonly text: string;
}

/** A horizontal line. */
interface Level {
  readonly name: string;
  readonly value: number;
  /** True if it must be in view, even if it is the only one. */
  readonly isSubject?: boolean;
}

const dark = window.matchMedia('(prefers-color-scheme: dark)');

function listenToDark(listener: () => void): () => void {
  dark.addEventListener('change', listener);
  return () => {
    dark.removeEventListener('change', listener);
  };
}

interface ChartProps {
  /** Says in words what the chart shows, for those who can't see it. */
  readonly caption: string;
  readonly lines: readonly Line[];
  readonly trades?: readonly Trade[];
  readonly levels?: readonly Level[];
  /** True for sums, one for each minute or day. */
  readonly hasBars?: boolean;
  /** Decimals of prices. Counts have none, and their scale begins at zero. */
  readonly places?: number;
}

/** A chart of prices or counts over time, with trades and levels if there are any. */
export function Chart(props: ChartProps): ReactElement {
  const isDark = useSyncExternalStore(listenToDark, () => dark.matches);
  // The library reads the colours only once.
  return <Drawing key={String(isDark)} {...props} />;
}

function Drawing({
  caption,
  lines,
  trades = [],
  levels = [],
  places,
  hasBars = false,
}: ChartProps): ReactElement {
  const element = useRef<HTMLDivElement>(null);
  const [chart, setChart] = useState<IChartApi>();
  const content = JSON.stringify({ lines, trades, levels, places });
  useEffect(() => {
    let created: IChartApi | undefined;
    const cancel = afterPaint(() => {
      if (element.current === null) return;
      created = createChart(element.current, optionsOf(colorsOf(element.current)));
      setChart(created);
    });
    return () => {
      cancel();
      created?.remove();
    };
  }, []);
  useEffect(() => {
    if (element.current === null || chart === undefined) return;
    for (const pane of chart.panes()) for (const series of pane.getSeries()) chart.removeSeries(series);
    (hasBars ? drawBars : draw)(chart, JSON.parse(content) as Content, element.current);
  }, [content, chart, hasBars]);
  return (
    <figure>
      <figcaption className="unseen">{caption}</figcaption>
      <div className="chart" ref={element} aria-hidden="true" />
    </figure>
  );
}

interface Content {
  readonly lines: readonly Line[];
  readonly trades: readonly Trade[];
  readonly levels: readonly Level[];
  readonly places?: number;
}

type ColorOf = (name: 'accent' | 'quiet' | 'line' | 'buy' | 'sell') => string;

function colorsOf(element: Element): ColorOf {
  const style = getComputedStyle(element);
  return (name) => style.getPropertyValue(`--${name}`).trim();
}

/** The marks of trades need room above and below the line. */
const TRADE_MARGINS = { top: 0.3, bottom: 0.3 };
const PLAIN_MARGINS = { top: 0.1, bottom: 0.05 };
/** What a text beside a mark needs. Where there is less room, the mark stands alone. */
const TEXT_PX = 48;
/** Below this length, the times below the chart need seconds. */
const SHORT_SECONDS = 600;

function optionsOf(color: ColorOf): DeepPartial<ChartOptions> {
  return {
    autoSize: true,
    layout: {
      background: { color: 'transparent' },
      textColor: color('quiet'),
      fontFamily: 'Inter Variable, system-ui, sans-serif',
      fontSize: 11,
      // It would insert a style sheet, which the content security policy forbids. The frame names the library instead.
      attributionLogo: false,
    },
    grid: { vertLines: { visible: false }, horzLines: { color: color('line') } },
    rightPriceScale: { borderVisible: false, entireTextOnly: true },
    timeScale: { borderVisible: false, timeVisible: true, lockVisibleTimeRangeOnResize: true },
    handleScroll: false,
    handleScale: false,
  };
}

/** So high at least, even if there is nothing to count. */
const MIN_COUNT = 4;

function fromZero(scale: () => AutoscaleInfo | null): AutoscaleInfo {
  const highest = scale()?.priceRange?.maxValue ?? 0;
  return { priceRange: { minValue: 0, maxValue: Math.max(MIN_COUNT, highest) } };
}

function rangeOf(points: readonly Pick<Point, 'value'>[]): AutoscaleInfo {
  const values = points.map(({ value }) => value);
  return { priceRange: { minValue: Math.min(...values), maxValue: Math.max(...values) } };
}

function scaleOf(places: number | undefined): LineSeriesPartialOptions {
  return places === undefined
    ? { priceFormat: { type: 'price', precision: 0, minMove: 1 }, autoscaleInfoProvider: fromZero }
    : { priceFormat: { type: 'price', precision: places, minMove: 1 / 10 ** places } };
}

const PLAIN_SERIES = { lineWidth: 2, priceLineVisible: false, lastValueVisible: false } as const;
const INVISIBLE = { lineVisible: false, crosshairMarkerVisible: false };

function draw(chart: IChartApi, content: Content, element: Element): void {
  const { lines, trades, levels, places } = content;
  const color = colorsOf(element);
  const grid = gridOf([...lines.flatMap(({ points }) => points), ...trades].map(({ at }) => at));
  chart.applyOptions({
    rightPriceScale: { scaleMargins: trades.length > 0 ? TRADE_MARGINS : PLAIN_MARGINS },
    // The library's least spacing doesn't fit all steps into a narrow chart, which then loses its beginning.
    timeScale: { secondsVisible: grid.seconds < SHORT_SECONDS, minBarSpacing: 0.05 },
  });
  const addSeries = (points: readonly Point[], style: LineSeriesPartialOptions): ISeriesApi<'Line'> => {
    const series = chart.addSeries(LineSeries, { ...PLAIN_SERIES, ...scaleOf(places), ...style });
    series.setData(grid.dataOf(points));
    return series;
  };
  // A slope would hide a gap.
  const [subject] = lines.map((line) =>
    addSeries(line.points, { color: color('accent'), lineType: LineType.WithSteps }),
  );
  for (const { name, value } of levels)
    subject?.createPriceLine({
      price: value,
      color: color('accent'),
      lineStyle: LineStyle.Dashed,
      title: name,
    });
  // A single limit may be far from the market. Several levels are the subject, so all are within the scale.
  if (levels.some(({ isSubject = levels.length > 1 }) => isSubject))
    subject?.applyOptions({
      autoscaleInfoProvider: () => rangeOf([...levels, ...lines.flatMap(({ points }) => points)]),
    });
  if (trades.length > 0) {
    // Marks need a series. This one is invisible, and keeps all of them within the scale.
    const series = addSeries(trades, { ...INVISIBLE, autoscaleInfoProvider: () => rangeOf(trades) });
    createSeriesMarkers(series, marksOf(trades, grid, color, element.clientWidth), { autoScale: false });
  }
  const marginPx = trades.length > 0 ? TEXT_PX : TEXT_PX / 8;
  const margin = Math.ceil((grid.steps * marginPx) / element.clientWidth);
  chart.timeScale().setVisibleLogicalRange({ from: -margin, to: grid.steps - 1 + margin });
}

const BAR_OPACITY = 'a0';

function drawBars(chart: IChartApi, { lines, places }: Content, element: Element): void {
  const [color, points] = [colorsOf(element), lines[0]?.points ?? []];
  chart.applyOptions({
    rightPriceScale: { scaleMargins: PLAIN_MARGINS },
    timeScale: { secondsVisible: false },
  });
  chart.addSeries(HistogramSeries, { ...PLAIN_SERIES, ...scaleOf(places) }).setData(
    points.map(({ at, value }) => ({
      time: (at / 1_000) as UTCTimestamp,
      value,
      color: `${color(value < 0 ? 'sell' : 'accent')}${BAR_OPACITY}`,
    })),
  );
  chart.timeScale().fitContent();
}

function marksOf(
  trades: readonly Trade[],
  { seconds, stepAt }: Grid,
  color: ColorOf,
  widthPx: number,
): SeriesMarker<Time>[] {
  const textMs = (Math.max(1, seconds) * 1_000 * TEXT_PX) / widthPx;
  const lastTextAt = new Map<string, number>();
  return trades
    .toSorted((a, b) => a.at - b.at)
    .map(({ at, value, side, text }) => {
      const isBuy = side === 'buy';
      const hasRoom = at - (lastTextAt.get(side) ?? -Infinity) >= textMs;
      if (hasRoom) lastTextAt.set(side, at);
      return {
        time: stepAt(at),
        price: value,
        position: isBuy ? 'atPriceBottom' : 'atPriceTop',
        shape: isBuy ? 'arrowUp' : 'arrowDown',
        color: color(isBuy ? 'buy' : 'sell'),
        size: 0.7,
        text: hasRoom ? text : '',
      };
    });
}

/** Enough for a line that looks smooth. */
const MAX_STEPS = 600;

interface Grid {
  readonly seconds: number;
  readonly steps: number;
  readonly stepAt: (at: number) => UTCTimestamp;
  /** The last value of each step, and nothing where there is none. */
  readonly dataOf: (points: readonly Point[]) => (LineData | WhitespaceData)[];
}

/** Divides the time between the first and the last value into steps: the library draws all of them with the same width. */
function gridOf(times: readonly number[]): Grid {
  const first = Math.floor(Math.min(...times) / 1_000);
  const seconds = Math.floor(Math.max(...times) / 1_000) - first;
  const length = Math.max(1, Math.ceil(seconds / MAX_STEPS));
  const steps = Math.floor(seconds / length) + 1;
  const timeOf = (step: number): UTCTimestamp => (first + step * length) as UTCTimestamp;
  const stepAt = (at: number): UTCTimestamp => timeOf(Math.floor((Math.floor(at / 1_000) - first) / length));
  return {
    seconds,
    steps,
    stepAt,
    dataOf: (points) => {
      const sorted = points.toSorted((a, b) => a.at - b.at);
      const values = new Map(sorted.map(({ at, value }) => [stepAt(at), value]));
      return Array.from({ length: steps }, (_, step) => {
        const time = timeOf(step);
        const value = values.get(time);
        return value === undefined ? { time } : { time, value };
      });
    },
  };
}
