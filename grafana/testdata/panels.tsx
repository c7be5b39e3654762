// Draws a dashboard file with Grafana's own panels, as Grafana would: queries go to
// Prometheus, which the test serves under /api. Each panel says in data-state whether it
// is ok, empty or in error. What lies in Grafana's server is not here: provisioning, and
// the choice of variables.
import { createRoot } from "react-dom/client";
import {
  applyFieldOverrides, createTheme, dateTime, EventBusSrv, FieldType, getDisplayValueAlignmentFactors, getFieldDisplayValues,
  formattedValueToString, getFieldDisplayName, standardFieldConfigEditorRegistry, standardTransformers, toDataFrame, VizOrientation,
} from "@grafana/data";
import { BarGauge, BigValue, PanelChrome, PanelContextProvider, ThemeContext, TimeSeries, VizRepeater } from "@grafana/ui";
import { lastValueFrom, of } from "rxjs";
import "uplot/dist/uPlot.min.css";

// Grafana looks at these of a panel's settings only.
standardFieldConfigEditorRegistry.setInit(() => ["unit", "min", "max", "decimals", "displayName", "noValue", "color", "thresholds", "mappings", "custom"]
  .map((id) => ({ id, path: id, name: id, process: (value) => value, shouldApply: () => true })));

const ask = new URLSearchParams(location.search);
const to = Number(ask.get("to")), seconds = 60, from = to - seconds;
const timeRange = { from: dateTime(from * 1000), to: dateTime(to * 1000), raw: { from: "", to: "" } };
const theme = createTheme({ colors: { mode: "light" } });

// tableOf returns an instant vector as Grafana's data source does for the format "table",
// in a panel with several queries: a row for each series, and a column for each label.
function tableOf(refId, series) {
  const labels = [...new Set(series.flatMap((s) => Object.keys(s.metric)))].sort();
  return toDataFrame({ refId, fields: [
    { name: "Time", type: FieldType.time, values: series.map((s) => s.value[0] * 1000) },
    ...labels.map((name) => ({ name, type: FieldType.string, values: series.map((s) => s.metric[name] ?? "") })),
    { name: `Value #${refId}`, type: FieldType.number, values: series.map((s) => Number(s.value[1])) },
  ] });
}

// transform applies a panel's transformations. An unknown one is an error.
async function transform(frames, transformations = []) {
  for (const { id, options } of transformations) {
    const transformer = Object.values(standardTransformers).find((t) => t.id === id);
    if (!transformer) throw new Error(`unknown transformation ${id}`);
    const operator = transformer.operator({ ...transformer.defaultOptions, ...options }, { interpolate: (s) => s });
    frames = await lastValueFrom(of(frames).pipe(operator));
  }
  return frames;
}

// query returns a frame for each series that Prometheus answers, or one table of them.
async function query(target) {
  const variables = { $instance: ".*", $__rate_interval: "4s", $__range: `${seconds}s` };
  const query = Object.entries(variables).reduce((e, [name, value]) => e.replaceAll(name, value), target.expr);
  const kind = target.instant ? "query" : "query_range";
  const answer = await fetch(`/api/v1/${kind}?` + new URLSearchParams({ query, start: from, end: to, time: to, step: "1" }));
  const { status, error, data } = await answer.json();
  if (status !== "success") throw new Error(error);
  if (target.format === "table" && data.result.length > 0) return [tableOf(target.refId, data.result)];
  return data.result.map(({ metric, values, value }) => {
    const name = target.legendFormat?.replace(/{{(\w+)}}/g, (_, label) => metric[label] ?? "");
    const points = values ?? [value];
    return toDataFrame({ refId: target.refId, fields: [
      { name: "Time", type: FieldType.time, values: points.map(([t]) => t * 1000) },
      { name: "Value", type: FieldType.number, labels: metric, config: { displayNameFromDS: name }, values: points.map(([, v]) => Number(v)) },
    ] });
  });
}

// What Grafana's panels assume where the file says nothing.
const line = { drawStyle: "line", lineWidth: 1, showPoints: "never", axisPlacement: "auto", scaleDistribution: { type: "linear" } };
const list = { showLegend: true, displayMode: "list", placement: "bottom", calcs: [] };

// table draws a frame in plain HTML, since the Table of @grafana/ui does not render in this bundle.
function table(frame) {
  const cell = (field, i) => <td key={field.name}>{formattedValueToString(field.display(field.values[i]))}</td>;
  return <table style={{ width: "100%", textAlign: "left" }}>
    <thead><tr>{frame.fields.map((field) => <th key={field.name}>{getFieldDisplayName(field, frame)}</th>)}</tr></thead>
    <tbody>{Array.from({ length: frame.length }, (_, i) => <tr key={i}>{frame.fields.map((field) => cell(field, i))}</tr>)}</tbody>
  </table>;
}

function content(panel, data, width, height) {
  if (panel.type === "timeseries") {
    return <TimeSeries frames={data} timeRange={timeRange} timeZone="utc" width={width} height={height} legend={panel.options?.legend ?? list} />;
  }
  if (panel.type === "table") return table(data[0]);
  const { options = {} } = panel, bars = panel.type === "bargauge";
  const values = () => getFieldDisplayValues({
    data, theme, fieldConfig: panel.fieldConfig, reduceOptions: { calcs: ["lastNotNull"], values: false },
    replaceVariables: (s) => s, sparkline: !bars && !panel.targets[0].instant, timeZone: "utc",
  });
  const one = ({ value, ...size }) => bars
    ? <BarGauge theme={theme} {...options} {...size} itemSpacing={8} value={value.display} field={value.field} display={value.view?.getFieldDisplayProcessor(value.colIndex)} />
    : <BigValue theme={theme} graphMode="area" {...options} {...size} value={value.display} sparkline={value.sparkline} 
        colorMode="value" textMode={size.count > 1 ? "auto" : "value"} />;
  return <VizRepeater source={data} getValues={values} getAlignmentFactors={getDisplayValueAlignmentFactors} renderValue={one}
    width={width} height={height} renderCounter={0} itemSpacing={bars ? 8 : 3} autoGrid={!bars}
    orientation={options.orientation ?? VizOrientation.Auto} minVizHeight={options.minVizHeight} maxVizHeight={options.maxVizHeight} />;
}

async function draw(panel) {
  let data = [], state = "ok", says = "";
  try {
    data = (await Promise.all(panel.targets.map(query))).flat();
    data = await transform(data, panel.transformations);
    if (panel.type === "table" && data.length > 1) throw new Error(`${data.length} frames, and a table shows only one`);
    const hasNumbers = (field) => field.type === FieldType.number && field.values.some(Number.isFinite);
    if (!data.some((f) => f.fields.some(hasNumbers))) state = "empty";
  } catch (e) {
    state = "error", says = String(e);
  }
  const { defaults, overrides } = panel.fieldConfig;
  const thresholds = defaults.thresholds ?? { mode: "absolute", steps: [{ value: -Infinity, color: "green" }] };
  thresholds.steps[0].value = -Infinity;
  const color = defaults.color ?? { mode: panel.type === "timeseries" ? "palette-classic" : "thresholds" };
  panel.fieldConfig = { overrides, defaults: { ...defaults, thresholds, color, custom: { ...line, ...defaults.custom } } };
  data = applyFieldOverrides({ data, theme, fieldConfig: panel.fieldConfig, replaceVariables: (s) => s, fieldConfigRegistry: standardFieldConfigEditorRegistry, timeZone: "utc" });
  const { x, y, w, h } = panel.gridPos, column = (innerWidth - 8) / 24;
  const box = { position: "absolute", left: 8 + x * column, top: 8 + y * 38, width: w * column - 8, height: h * 38 - 8 };
  return <div key={panel.id} style={box} data-state={state} data-title={panel.title} data-says={says}>
    <PanelChrome title={panel.title} description={panel.description} width={box.width} height={box.height}>
      {(width, height) => state === "ok" ? content(panel, data, width, height) : state}
    </PanelChrome>
  </div>;
}

const dashboard = await (await fetch(`/dashboards/${ask.get("dashboard")}`)).json();
const panels = await Promise.all(dashboard.panels.map(draw));
document.body.style.background = theme.colors.background.canvas;
document.body.style.font = `14px ${theme.typography.fontFamily}`;
document.body.style.color = theme.colors.text.primary;
createRoot(document.querySelector("main")).render(
  <ThemeContext.Provider value={theme}>
    <PanelContextProvider value={{ eventBus: new EventBusSrv(), eventsScope: "", app: "dashboard" }}>{panels}</PanelContextProvider>
  </ThemeContext.Provider>);
