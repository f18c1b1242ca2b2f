require 'active_record'
require 'active_record/fixtures'

ActiveRecord::Base.establish_connection(adapter: 'postgresql', database: ENV['PGDATABASE'])
connection = ActiveRecord::Base.connection

# The keys form a cycle, so no order of inserts or deletes satisfies them.
connection.create_table(:teams) { |t| t.string :name }
connection.create_table(:players) do |t|
  t.string :name
  t.references :team, foreign_key: true
end
connection.add_reference :teams, :captain, foreign_key: { to_table: :players }

class Team < ActiveRecord::Base
  belongs_to :captain, class_name: 'Player'
end

class Player < ActiveRecord::Base
  belongs_to :team
end

2.times do
  ActiveRecord::FixtureSet.reset_cache
  ActiveRecord::FixtureSet.create_fixtures('fixtures', %w[players teams])
end
puts Player.all.map { |player| player.team.captain.name }

begin
  Player.create!(team_id: 1)
rescue ActiveRecord::InvalidForeignKey
  puts 'enforced again'
end
