DELETE FROM m2_flag;
INSERT INTO m2_flag VALUES ('indexer_coordinator_pending_rebuild_catalog_product_price', '{"begun":true,"dependents":{"catalogsearch_fulltext":"valid\\/2026-11-01 00:00:00"}}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_rebuild_catalog_product_price', '{"rows":[],"indexer":"catalog_product_price","indexerStamp":"invalid\\/2026-11-01 00:00:00","viewStamp":"idle\\/0\\/2026-11-01 00:00:00"}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_unpurged_catalog_product_price', '{"since":<now+0s>}');
DELETE FROM m2_indexer_state;
INSERT INTO m2_indexer_state VALUES
('1', 'design_config_grid', 'valid', '2026-11-01 00:00:00', ''),('2', 'customer_grid', 'valid', '2026-11-01 00:00:00', ''),('3', 'catalog_category_product', 'valid', '2026-11-01 00:00:00', ''),('4', 'catalog_product_category', 'valid', '2026-11-01 00:00:00', ''),('5', 'catalogrule_rule', 'valid', '2026-11-01 00:00:00', ''),('6', 'catalog_product_attribute', 'valid', '2026-11-01 00:00:00', ''),('7', 'cataloginventory_stock', 'valid', '2026-11-01 00:00:00', ''),('8', 'inventory', 'valid', '2026-11-01 00:00:00', ''),('9', 'catalogrule_product', 'valid', '2026-11-01 00:00:00', ''),('10', 'catalog_product_price', 'working', '<now+0utc>', ''),('11', 'catalogsearch_fulltext', 'valid', '2026-11-01 00:00:00', '')
;
ALTER TABLE m2_indexer_state AUTO_INCREMENT = 12;
DELETE FROM m2_mview_state;
INSERT INTO m2_mview_state VALUES
('1', 'design_config_dummy', 'disabled', 'idle', '2026-11-01 00:00:00', NULL),('2', 'grid_view', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('3', 'catalog_category_product', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('4', 'catalog_product_category', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('5', 'catalogrule_rule', 'disabled', 'idle', '2026-11-01 00:00:00', NULL),('6', 'catalog_product_attribute', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('7', 'cataloginventory_stock', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('8', 'inventory', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('9', 'catalogrule_product', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('10', 'catalog_product_price', 'enabled', 'suspended', '<now+0utc>', '0'),('11', 'catalogsearch_fulltext', 'enabled', 'idle', '2026-11-01 00:00:00', NULL)
;
ALTER TABLE m2_mview_state AUTO_INCREMENT = 16;
