-- Adds search, the product views of rules and categories, and a second website with its own stock. Product 1 has the source item 501.
CREATE TABLE m2_catalogsearch_fulltext_cl LIKE m2_catalog_product_price_cl;
CREATE TABLE m2_catalogrule_product_cl LIKE m2_catalog_product_price_cl;
CREATE TABLE m2_catalog_product_category_cl LIKE m2_catalog_product_price_cl;
CREATE TABLE m2_inventory_cl LIKE m2_catalog_product_price_cl;
CREATE TABLE m2_catalog_category_product_cl LIKE m2_catalog_product_price_cl;
CREATE TABLE m2_catalog_product_attribute_cl LIKE m2_catalog_product_price_cl;
UPDATE m2_mview_state SET mode = 'enabled' WHERE view_id IN
  ('catalogsearch_fulltext', 'catalogrule_product', 'catalog_product_category', 'inventory',
   'catalog_category_product', 'catalog_product_attribute');
CREATE TABLE m2_catalogrule (is_active BOOL, conditions_serialized TEXT, to_date DATE);
INSERT INTO m2_store_website VALUES (2, 'website2');
INSERT INTO m2_catalog_product_website SELECT entity_id, 2 FROM m2_catalog_product_entity;
INSERT INTO m2_price_ws1 SELECT entity_id, 2 FROM m2_catalog_product_entity;
INSERT INTO m2_store VALUES (2, 2, 1);
CREATE TABLE m2_inventory_stock_sales_channel SELECT 'website' AS type, code, website_id AS stock_id FROM m2_store_website;
CREATE TABLE m2_inventory_source_item SELECT entity_id + 500 AS source_item_id, sku FROM m2_catalog_product_entity;
CREATE TABLE m2_inventory_reservation (stock_id INT, sku VARCHAR(64), quantity INT);
CREATE TABLE m2_inventory_stock_2 (sku VARCHAR(64) PRIMARY KEY, is_salable BOOL DEFAULT 1, quantity INT DEFAULT 5);
INSERT INTO m2_inventory_stock_2 (sku) SELECT sku FROM m2_catalog_product_entity;
ALTER TABLE m2_cataloginventory_stock_status ADD qty INT DEFAULT 5, ADD KEY (product_id);
CREATE TABLE m2_cataloginventory_stock_item (
  product_id INT PRIMARY KEY, qty INT DEFAULT 5, is_in_stock BOOL DEFAULT 1,
  use_config_min_qty BOOL DEFAULT 1, min_qty INT DEFAULT 0,
  use_config_backorders BOOL DEFAULT 1, backorders BOOL DEFAULT 0,
  use_config_manage_stock BOOL DEFAULT 0, manage_stock BOOL DEFAULT 1
);
