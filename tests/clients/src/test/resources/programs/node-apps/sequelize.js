import assert from 'node:assert/strict';
import { DataTypes, Op, OptimisticLockError, Sequelize, Transaction, UniqueConstraintError } from 'sequelize';

const { PGDATABASE, PGUSER, PGPASSWORD, PGHOST, PGPORT } = process.env;
const db = new Sequelize(PGDATABASE, PGUSER, PGPASSWORD, { dialect: 'postgres', host: PGHOST, port: PGPORT, logging: false });
const User = db.define('user', {
  id: { type: DataTypes.UUID, defaultValue: DataTypes.UUIDV4, primaryKey: true },
  email: { type: DataTypes.TEXT, allowNull: false, unique: true },
  role: { type: DataTypes.ENUM('reader', 'author'), defaultValue: 'reader' },
  tags: DataTypes.ARRAY(DataTypes.TEXT),
  profile: DataTypes.JSONB,
  stay: DataTypes.RANGE(DataTypes.INTEGER),
}, { version: true });
const Post = db.define('post', {
  title: { type: DataTypes.STRING(40), unique: true },
  price: DataTypes.DECIMAL(8, 2),
  moods: DataTypes.ARRAY(DataTypes.ENUM('calm', 'loud')),
}, { paranoid: true, indexes: [{ fields: ['price'], where: { deletedAt: null } }] });
const Topic = db.define('topic', { name: DataTypes.TEXT }, { timestamps: false });
User.hasMany(Post, { onDelete: 'CASCADE' });
Post.belongsToMany(Topic, { through: 'post_topics' });
await db.sync({ force: true });
await db.sync();
await User.sync({ alter: true });

const ann = await User.create(
  { email: 'Ann@example.org', tags: ['a,b', 'é'], profile: { city: { zip: 7 } }, stay: [1, 5], posts: [{ title: 'one', price: 1.5, moods: ['calm'] }] },
  { include: Post });
await assert.rejects(User.create({ email: 'Ann@example.org' }), UniqueConstraintError);
const found = await User.findOne({
  where: { email: 'Ann@example.org', 'profile.city.zip': 7, tags: { [Op.contains]: ['é'] }, stay: { [Op.contains]: 3 } },
  include: Post,
});
assert.deepEqual([found.email, found.role, found.posts[0].moods], ['Ann@example.org', 'reader', ['calm']]);

// This goes through a temporary PL/pgSQL function that catches unique_violation.
const created = await Promise.all([1, 2, 3].map(() => Post.findOrCreate({ where: { title: 'two' }, defaults: { userId: ann.id } })));
assert.equal(created.filter(([, isNew]) => isNew).length, 1);
await Post.upsert({ title: 'two', price: 2 });
await Post.bulkCreate([{ title: 'one', price: 3 }, { title: 'three', price: 4 }], { updateOnDuplicate: ['price'], conflictAttributes: ['title'] });
assert.equal(await Post.sum('price'), 9);
await found.posts[0].createTopic({ name: 'sql' });
const page = await Post.findAndCountAll({ include: Topic, distinct: true, order: ['title'], limit: 2 });
assert.deepEqual([page.count, page.rows.map((post) => post.topics.length)], [3, [1, 0]]);

await found.update({ role: 'author' });
await assert.rejects(ann.update({ tags: [] }), OptimisticLockError);
await db.transaction({ isolationLevel: Transaction.ISOLATION_LEVELS.SERIALIZABLE }, async (transaction) => {
  const post = await Post.findOne({ where: { title: 'three' }, lock: true, skipLocked: true, transaction });
  await assert.rejects(db.transaction({ transaction }, (inner) => post.update({ title: 'one' }, { transaction: inner })), UniqueConstraintError);
  await Post.destroy({ where: { id: post.id }, transaction });
});
assert.deepEqual([await Post.count(), await Post.count({ paranoid: false })], [2, 3]);

const migration = db.getQueryInterface();
await migration.addColumn('users', 'plan', { type: DataTypes.ENUM('free', 'paid'), defaultValue: 'free' });
await migration.changeColumn('topics', 'name', { type: DataTypes.STRING(9), allowNull: false });
await migration.renameColumn('topics', 'name', 'label');
await migration.addIndex('topics', ['label'], { unique: true, concurrently: true });
await migration.addConstraint('posts', { type: 'check', fields: ['price'], where: { price: { [Op.gt]: 0 } } });
await migration.createFunction('shout', [], 'trigger', 'plpgsql', 'NEW.label := upper(NEW.label); RETURN NEW;');
await migration.createTrigger('topics', 'shout', 'before', { event: 'insert' }, 'shout', [], ['FOR EACH ROW']);
assert.deepEqual(await db.query("INSERT INTO topics (label) VALUES ('a') RETURNING label", { type: 'SELECT', plain: true }), { label: 'A' });
const columns = await migration.describeTable('users');
assert.deepEqual([columns.plan.special, columns.id.primaryKey], [['free', 'paid'], true]);
assert.deepEqual((await migration.showIndex('topics')).map((index) => index.name), ['topics_label', 'topics_pkey']);
assert.deepEqual((await migration.getForeignKeyReferencesForTable('posts')).map((key) => key.referencedTableName), ['users']);

await found.destroy();
assert.equal(await Post.count(), 0);
await migration.dropAllTables();
await migration.dropAllEnums();
assert.deepEqual(await migration.showAllTables(), []);
await db.close();
console.log('passed');
