// Opens reports in a browser as readers do: on a phone, a laptop and paper, by day and by night. Prints a line for each thing that is
// wrong and ends with 1 if there was any.
//
//   node look.js --browser PATH --profile EMPTY-FOLDER [--pictures FOLDER] [--only phone|laptop|print] [--open NAME --shows TEXT] REPORT.html...
//
// With --open, an episode and a quote of the report NAME are opened too. Both must show TEXT.

import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import puppeteer from "puppeteer-core";

const axe = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

const { values: options, positionals: reports } = parseArgs({
  allowPositionals: true,
  options: Object.fromEntries(["browser", "profile", "pictures", "only", "open", "shows"].map((name) => [name, { type: "string" }])),
});

// A4 at 96 dots per inch, less the margins that the style asks for.
const SIZES = [
  { name: "phone", width: 390, height: 844, media: "screen" },
  { name: "laptop", width: 1366, height: 768, media: "screen" },
  { name: "print", width: 695, height: 1017, media: "print" },
].filter((size) => !options.only || size.name === options.only);
const SCHEMES = ["light", "dark"];
const OPENED_WIDTHS = [390, 820, 1366];

const FLAGS = [
  "--headless",
  "--no-sandbox",
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
];

let wrong = 0;
const complain = (where, what) => {
  wrong += 1;
  console.log(`${where}: ${what}`);
};

/// What reaches beyond the right edge of the page, the widest first.
const overflowing = () => {
  const edge = document.documentElement.clientWidth;
  const shown = document.querySelector(".sheet:target") ?? document.documentElement;
  if (shown.scrollWidth <= edge) return [];
  const scrolls = (e) => e && e !== shown && (["auto", "scroll", "hidden"].includes(getComputedStyle(e).overflowX) || scrolls(e.parentElement));
  return [...shown.querySelectorAll("*")]
    .filter((e) => e.getBoundingClientRect().right > edge + 0.5 && !scrolls(e.parentElement))
    .map((e) => `${e.tagName.toLowerCase()}.${e.getAttribute("class") ?? ""} "${e.textContent.slice(0, 40)}"`)
    .slice(0, 5);
};

const fits = async (page, where) => {
  const beyond = await page.evaluate(overflowing);
  if (beyond.length > 0) complain(where, `runs over its right edge: ${beyond.join(", ")}`);
};

/// What would keep a reader out. By night only the colours are others; paper has those of the day.
const isOpenToAll = async (page, where, scheme) => {
  await page.evaluate(axe);
  const rules = scheme === "dark" ? { runOnly: ["color-contrast"] } : {};
  const found = await page.evaluate((options) => globalThis.axe.run(document.querySelector(".sheet:target") ?? document, options), { resultTypes: ["violations"], ...rules });
  for (const { id, help, nodes } of found.violations) {
    complain(where, `axe ${id}: ${help}: ${nodes.slice(0, 3).map((n) => n.html.slice(0, 160)).join(" | ")}`);
  }
};

const expectThat = async (page, where, what, holds) => {
  await page.waitForFunction(holds, { timeout: 5000, polling: 20 }, options.shows).catch(() => complain(where, `not true: ${what}`));
};

/// Returns the id of the episode whose lines have the wanted text.
const wantedEpisode = (page) => page.$$eval(".sheet", (all, text) => all.find((e) => e.textContent.includes(text)).id, options.shows);

/// Opens a quote and an episode at each width, by keyboard and by mouse.
const openAndClose = async (page, name) => {
  const id = await wantedEpisode(page);
  const isOpen = (text) => document.elementFromPoint(50, 300).closest(".sheet")?.innerText.includes(text);
  const isClosed = () => !document.elementFromPoint(50, 300).closest(".sheet");
  for (const width of OPENED_WIDTHS) {
    const where = `${name}, opened at ${width}`;
    await page.setViewport({ width, height: 800 });
    await page.$$eval("details", (all) => all.forEach((e) => (e.open = false)));
    await page.focus(".whole:has(.context) > summary");
    await page.keyboard.press("Enter");
    await expectThat(page, where, "a quote shows its context", (text) => document.querySelector("[open] .context")?.innerText.includes(text));
    await fits(page, where);
    await page.focus(`#to-${id}`);
    await page.keyboard.press("Enter");
    await expectThat(page, where, "Enter opens an episode", isOpen);
    await expectThat(page, where, "its chart is wide", () => document.querySelector(":target .chart").clientWidth > 0.7 * innerWidth);
    await fits(page, where);
    await isOpenToAll(page, where, "light");
    if (options.pictures) await page.screenshot({ path: path.join(options.pictures, `${name}-episode-${width}.png`) });
    await page.keyboard.press("Tab");
    await page.keyboard.press("Enter");
    await expectThat(page, where, "its first link closes it", isClosed);
    await expectThat(page, where, "the focus returns to the list", () => document.activeElement.matches(".episodes a"));
    await page.click(`.numbers [href="#${id}"] circle`);
    await expectThat(page, where, "its number in the chart opens it", isOpen);
    await page.evaluate(() => history.back());
    await expectThat(page, where, "Back closes it", isClosed);
  }
  console.log(`${name}: opened at ${OPENED_WIDTHS.join(", ")} pixels`);
};

/// Checks an open episode on paper or by night.
const lookAtEpisode = async (page, where, size, scheme) => {
  await page.evaluate((id) => (location.hash = id), await wantedEpisode(page));
  await expectThat(page, where, "the episode replaces the report", (text) => document.body.innerText.includes(text) && !document.querySelector("h1").checkVisibility({ visibilityProperty: true }));
  await fits(page, where);
  if (size.media === "screen") await isOpenToAll(page, where, scheme);
};

const look = async (browser, report, size, scheme) => {
  const name = path.basename(report, ".html");
  const where = `${name}, ${size.name}, ${scheme}`;
  const page = await browser.newPage();
  const address = pathToFileURL(path.resolve(report)).href;
  page.on("console", (message) => complain(where, `console: ${message.text()}`));
  page.on("pageerror", (error) => complain(where, `error: ${error.message}`));
  page.on("request", (request) => {
    if (request.url() !== address && request.url() !== "data:,") complain(where, `asked for ${request.url()}`);
  });
  await page.setViewport({ width: size.width, height: size.height, deviceScaleFactor: size.name === "phone" ? 2 : 1 });
  // Both at once: puppeteer's own two calls undo each other.
  const session = await page.createCDPSession();
  await session.send("Emulation.setEmulatedMedia", { media: size.media, features: [{ name: "prefers-color-scheme", value: scheme }] });
  await page.goto(address, { waitUntil: "load" });
  const paper = await page.evaluate(() => getComputedStyle(document.documentElement).getPropertyValue("--paper").trim());
  const isDark = paper !== "#ffffff";
  if (isDark !== (scheme === "dark" && size.media === "screen")) complain(where, `the style is that of another scheme: ${paper}`);
  // Above the fold of every screen.
  const headline = await page.$eval("h1", (e) => e.getBoundingClientRect().bottom);
  if (size.media === "screen" && headline > size.height) complain(where, "the verdict ends below the first screen");
  if (options.pictures) await page.screenshot({ path: path.join(options.pictures, `${name}-${size.name}-${scheme}.png`), fullPage: true });
  await fits(page, where);
  await page.evaluate(() => document.querySelectorAll("details").forEach((e) => (e.open = true)));
  await fits(page, `${where}, unfolded`);
  // axe is slow for each element. Contexts are all alike, and episodes are checked where they are opened.
  if (name !== options.open) {
    await page.$$eval(".context", (all) => all.slice(2).forEach((e) => e.remove()));
    await page.$$eval(".sheet", (all) => all.forEach((e) => e.replaceChildren()));
  }
  if (size.media === "screen") await isOpenToAll(page, `${where}, unfolded`, scheme);
  if (options.pictures) {
    await page.screenshot({ path: path.join(options.pictures, `${name}-${size.name}-${scheme}-unfolded.png`), fullPage: true });
  }
  if (options.pictures && size.media === "print") await page.pdf({ path: path.join(options.pictures, `${name}.pdf`), preferCSSPageSize: true });
  if (name === options.open && scheme === "dark") await lookAtEpisode(page, `${where}, episode`, size, scheme);
  if (name === options.open && scheme === "light" && size.name === "laptop") await openAndClose(page, name);
  await page.close();
};

const browser = await puppeteer.launch({
  executablePath: options.browser,
  userDataDir: options.profile,
  args: FLAGS,
  ignoreDefaultArgs: ["--enable-automation"],
});
try {
  for (const report of reports) {
    for (const size of SIZES) {
      for (const scheme of SCHEMES) await look(browser, report, size, scheme);
    }
  }
} finally {
  await browser.close();
}
console.log(`${reports.length} reports, ${SIZES.length} sizes, ${SCHEMES.length} schemes: ${wrong} things are wrong`);
process.exitCode = wrong > 0 ? 1 : 0;
