-- The tables that the fake application adds to the stand-in shop.
CREATE TABLE m2_catalog_category_entity (entity_id INT, path TEXT);
CREATE TABLE m2_flag (flag_code VARCHAR(100) PRIMARY KEY, flag_data MEDIUMTEXT);
CREATE TABLE m2_cataloginventory_stock_cl LIKE m2_catalog_product_price_cl;
CREATE TABLE m2_grid_view_cl LIKE m2_catalog_product_price_cl;
UPDATE m2_mview_state SET view_id = 'grid_view' WHERE view_id = 'customer_dummy';
UPDATE m2_mview_state SET mode = 'enabled' WHERE view_id IN ('grid_view', 'cataloginventory_stock');
CREATE TABLE m2_store SELECT 1 AS store_id, 1 AS website_id, 1 AS is_active;
ALTER TABLE m2_catalog_product_entity
  ADD type_id VARCHAR(32) DEFAULT 'simple', ADD updated_at TIMESTAMP NOT NULL DEFAULT '2020-01-01',
  ADD created_at TIMESTAMP NOT NULL DEFAULT '2020-01-01';
CREATE TABLE m2_catalogrule_product_price
  (product_id INT, rule_date DATE, rule_price INT, website_id INT DEFAULT 1, customer_group_id INT);
CREATE TABLE m2_catalog_product_relation SELECT 100 AS parent_id, 1 AS child_id;
CREATE TABLE m2_catalog_category_product SELECT 3 AS category_id, entity_id AS product_id FROM m2_catalog_product_entity;
CREATE TABLE m2_cataloginventory_stock_status
  SELECT entity_id AS product_id, 1 AS stock_status, 1 AS source_status FROM m2_catalog_product_entity;
-- With dimensions, the main price table is empty.
CREATE TABLE m2_price_ws1 SELECT entity_id FROM m2_catalog_product_entity;
DELETE FROM m2_catalog_product_index_price;
ALTER TABLE m2_price_ws1 ADD website_id INT NOT NULL DEFAULT 1;
CREATE TABLE m2_store_website SELECT 1 AS website_id, 'website1' AS code;
CREATE TABLE m2_catalog_product_website SELECT entity_id AS product_id, 1 AS website_id FROM m2_catalog_product_entity;
