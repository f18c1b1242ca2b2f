const assert = require('node:assert/strict');
const { once } = require('node:events');
const { readFileSync } = require('node:fs');
const { createServer } = require('node:http');
const { Pool } = require('pg');
const { postgraphile } = require('postgraphile');

async function main() {
  const pool = new Pool();
  await pool.query(readFileSync('schema.sql', 'utf8'));
  const server = createServer(postgraphile(pool, 'library', { dynamicJson: true, ignoreRBAC: false, disableQueryLog: true }));
  await once(server.listen(0, '127.0.0.1'), 'listening');

  async function ask(query) {
    const response = await fetch(`http://127.0.0.1:${server.address().port}/graphql`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ query }),
    });
    const { data, errors } = await response.json();
    if (errors) throw new Error(`${errors[0].message} in ${query}`);
    return Object.values(data)[0];
  }
  const expect = async (query, answer) => assert.deepEqual(await ask(query), answer);

  await expect('mutation { createAuthor(input: {author: {given: "Émile", family: "Zola"}}) { author { id fullName } } }',
    { author: { id: 1, fullName: 'Émile Zola' } });
  await expect(`mutation { createBook(input: {book: {authorId: 1, title: "Nana", price: "24", tags: ["a b"], details: {pages: 480},
      blurb: "<p/>"}}) { book { genre tags details blurb } authorByAuthorId { family } } }`,
    { book: { genre: 'NOVEL', tags: ['a b'], details: { pages: 480 }, blurb: '<p/>' }, authorByAuthorId: { family: 'Zola' } });
  await expect('mutation { createBargain(input: {bargain: {id: 7, authorId: 1, title: "Germinal", price: "8"}}) { bargain { label(currency: "€") } } }',
    { bargain: { label: '8.00€' } });
  await assert.rejects(ask('mutation { createBook(input: {book: {authorId: 9, title: "Lost"}}) { book { id } } }'), /foreign key/);
  await assert.rejects(ask('mutation { createTotal(input: {total: {}}) { clientMutationId } }'), /Cannot query field/);

  await expect('{ authorByFamily(family: "Zola") { booksByAuthorId(orderBy: TITLE_ASC) { totalCount nodes { title } } } }',
    { booksByAuthorId: { totalCount: 2, nodes: [{ title: 'Germinal' }, { title: 'Nana' }] } });
  await expect('{ allBargains { nodes { label(currency: "$") authorByAuthorId { fullName } } } }',
    { nodes: [{ label: '8.00$', authorByAuthorId: { fullName: 'Émile Zola' } }] });
  await expect('{ allTotals(condition: {genre: NOVEL}) { nodes { sum } } }', { nodes: [{ sum: '32.00' }] });
  await expect('{ search(query: "ger%") { edges { node { id } } } }', { edges: [{ node: { id: 7 } }] });

  const { pageInfo } = await ask('{ allBooks(first: 1, orderBy: TITLE_DESC) { pageInfo { endCursor } } }');
  await expect(`{ allBooks(first: 1, orderBy: TITLE_DESC, after: "${pageInfo.endCursor}") { nodes { id } pageInfo { hasNextPage hasPreviousPage } } }`,
    { nodes: [{ id: 7 }], pageInfo: { hasNextPage: false, hasPreviousPage: true } });

  await expect('mutation { halve(input: {bookId: 1}) { book { price } } }', { book: { price: '12.00' } });
  await expect('mutation { updateBargainById(input: {id: 7, bargainPatch: {price: "5"}}) { bargain { price } } }', { bargain: { price: '5.00' } });
  await expect('mutation { deleteBookById(input: {id: 1}) { book { title } } }', { book: { title: 'Nana' } });
  await expect('{ allBooks { totalCount } }', { totalCount: 1 });

  server.close();
  await pool.end();
  console.log('passed');
}

main();
