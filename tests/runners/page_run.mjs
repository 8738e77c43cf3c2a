// Opens the web page `validate.html` of a release in a headless browser, and uses the page as a
// person does.
//
//   page_run.mjs BROWSER PAGE

import assert from 'node:assert/strict';
import { pathToFileURL } from 'node:url';

import puppeteer from 'puppeteer-core';

const [executablePath, path] = process.argv.slice(2);
// Root may not use the browser's own sandbox.
const browser = await puppeteer.launch({ executablePath, args: ['--no-sandbox'] });
try {
  await use(await browser.newPage());
} finally {
  // Otherwise, the browser's temporary folders are left.
  await browser.close();
}

async function use(page) {
  const requests = [];
  page.on('request', (request) => requests.push(request.url()));
  await page.goto(pathToFileURL(path));

  /** Types these lines unless they are undefined, and returns the headings and texts of the results. */
  async function check(lines) {
    if (lines !== undefined) {
      await page.$eval('#lines', (area) => { area.value = ''; });
      await page.type('#lines', lines);
    }
    await page.click('#check');
    await page.waitForSelector('#check:enabled');
    return page.$$eval('#results > *', (results) => results.map((result) => result.textContent));
  }

  const example = await check();
  assert.deepEqual(example.filter((_, index) => index % 2 === 0), [
    'krabka-format check: exit code 0', 'Dry run 1: exit code 0', 'Dry run 2: exit code 0',
  ]);

  // A format refuses a path that ends in a quotation mark, unless that warning is ignored.
  const quoted = await check(String.raw`# 'a comment
krabka-format --ignore pasted-text --node-id 7 --log-dir "/a \"b\"",'/c #d',/e\ f\
g --dry-run # and "another`);
  assert.equal(quoted.length, 4, quoted.join('\n'));
  for (const directory of ['/a "b"', '/c #d', '/e fg']) {
    assert.ok(quoted[3].includes(`  ${directory}: absent\n`), quoted[3]);
  }

  assert.deepEqual(await check('--node-id 1 --log-dir "/a'), [
    'krabka-format check: exit code 2',
    'line 1: a quotation mark is not closed\n0 nodes checked: 1 error and 0 notes.\n',
  ]);
  assert.deepEqual(requests.filter((url) => !url.startsWith('file:')), []);
}
