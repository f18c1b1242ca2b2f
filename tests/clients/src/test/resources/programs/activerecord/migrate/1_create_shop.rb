class CreateShop < ActiveRecord::Migration[6.1]
  def change
    enable_extension 'pgcrypto'
    create_table :users, id: :uuid, comment: 'Who can log in' do |t|
      t.text :email, null: false, index: { unique: true }
      t.string :digest
      t.text :tags, array: true, default: []
      t.jsonb :profile, default: {}
      t.inet :address
      t.integer :lock_version, :orders_count, default: 0
      t.timestamps
    end
    create_table :orders do |t|
      t.references :user, type: :uuid, foreign_key: { on_delete: :cascade }
      t.string :code, limit: 10
      t.decimal :total, precision: 8, scale: 2
      t.daterange :period
      t.interval :delay
      t.check_constraint 'total > 0', name: 'positive'
    end
  end
end
