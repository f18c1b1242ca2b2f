class ReshapeOrders < ActiveRecord::Migration[6.1]
  disable_ddl_transaction!

  def change
    add_index :orders, :code, unique: true, algorithm: :concurrently
    add_index :orders, 'lower(code) DESC', where: 'total > 10', name: 'large_orders'
    add_column :orders, :paid, :boolean, default: false, null: false
    rename_column :orders, :code, :number
    change_column_default :orders, :total, from: nil, to: 1
    reversible { |direction| direction.up { change_column :orders, :number, :text } }
    rename_table :orders, :purchases
  end
end
