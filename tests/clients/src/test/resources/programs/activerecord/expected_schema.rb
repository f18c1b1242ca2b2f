ActiveRecord::Schema.define(version: 2) do
  # These are extensions that must be enabled in order to support this database
  enable_extension "pgcrypto"
  enable_extension "plpgsql"
  create_table "purchases", force: :cascade do |t|
    t.uuid "user_id"
    t.text "number"
    t.decimal "total", precision: 8, scale: 2, default: "1.0"
    t.daterange "period"
    t.interval "delay"
    t.boolean "paid", default: false, null: false
    t.index "lower(number) DESC", name: "large_orders", where: "(total > (10)::numeric)"
    t.index ["number"], name: "index_purchases_on_number", unique: true
    t.index ["user_id"], name: "index_purchases_on_user_id"
    t.check_constraint "total > (0)::numeric", name: "positive"
  end
  create_table "users", id: :uuid, default: -> { "gen_random_uuid()" }, comment: "Who can log in", force: :cascade do |t|
    t.text "email", null: false
    t.string "digest"
    t.text "tags", default: [], array: true
    t.jsonb "profile", default: {}
    t.inet "address"
    t.integer "lock_version", default: 0
    t.integer "orders_count", default: 0
    t.datetime "created_at", precision: 6, null: false
    t.datetime "updated_at", precision: 6, null: false
    t.index ["email"], name: "index_users_on_email", unique: true
  end
  add_foreign_key "purchases", "users", on_delete: :cascade
end
