require 'active_record'
require 'stringio'

def check(actual, expected)
  raise "expected #{expected.inspect}, got #{actual.inspect}" unless actual == expected
end

def check_raises(type)
  yield
rescue type
  nil
else
  raise "expected #{type}"
end

def dump_schema
  ActiveRecord::SchemaDumper.dump(ActiveRecord::Base.connection, StringIO.new).string
end

ActiveRecord::Base.establish_connection(adapter: 'postgresql', database: ENV['PGDATABASE'])
ActiveRecord::Migration.verbose = false
connection = ActiveRecord::Base.connection
migrations = ActiveRecord::MigrationContext.new('migrate', ActiveRecord::SchemaMigration)
migrations.migrate
check migrations.current_version, 2

class User < ActiveRecord::Base
  has_many :purchases
end

class Purchase < ActiveRecord::Base
  attribute :delay, :interval
  belongs_to :user, counter_cache: :orders_count
end

ann = User.create!(email: 'Ann@example.org', tags: ['a,b', 'é'], profile: { 'zip' => 7 }, address: '10.0.0.1')
check_raises(ActiveRecord::RecordNotUnique) { User.create!(email: 'Ann@example.org') }
User.update_all(["digest = crypt(?, gen_salt('bf'))", 'secret'])
check User.where('digest = crypt(?, digest)', 'secret').where(email: 'Ann@example.org').pluck(:email, :tags, :profile),
      [['Ann@example.org', ['a,b', 'é'], { 'zip' => 7 }]]
stale = User.find(ann.id)
ann.reload.update!(profile: {})
check_raises(ActiveRecord::StaleObjectError) { stale.update!(tags: []) }

period = Date.new(2020, 1, 1)...Date.new(2020, 2, 1)
first = ann.reload.purchases.create!(number: 'a', total: 12.5, period: period)
check [first.reload.period, ann.reload.orders_count], [period, 1]
Purchase.upsert_all([{ number: 'a', total: 20 }, { number: 'b', total: 2 }], unique_by: :number)
check Purchase.group(:paid).sum(:total), { false => 22 }
check User.eager_load(:purchases).order(:email).limit(1).map { |user| user.purchases.map(&:number) }, [['a']]
check Purchase.in_batches(of: 1).map(&:count), [1, 1]
check Purchase.create_or_find_by!(number: 'a').id, first.id
check_raises(ActiveRecord::InvalidForeignKey) { Purchase.create!(user_id: SecureRandom.uuid) }
Purchase.transaction(isolation: :serializable) do
  first.lock!.update!(paid: true)
  check_raises(ActiveRecord::StatementInvalid) { Purchase.transaction(requires_new: true) { first.update!(total: -1) } }
end
check Purchase.where(paid: true).pluck(:total), [20]

connection.reset_pk_sequence!('purchases')
check Purchase.maximum(:id) + 1, Purchase.create!.id
connection.truncate_tables('users', 'purchases')
check Purchase.count, 0

schema = dump_schema
File.write('schema.rb', schema)
migrations.migrate(0)
check connection.tables.sort, %w[ar_internal_metadata schema_migrations]
load 'schema.rb'
check dump_schema, schema
check schema.lines.grep_v(/^#|^$/).join, File.read('expected_schema.rb')
puts 'passed'
