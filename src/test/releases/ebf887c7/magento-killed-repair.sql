-- var/periodic-reindexes:1
-- var/trace:purge all_catalog_product_price
DELETE FROM m2_flag;
INSERT INTO m2_flag VALUES ('indexer_coordinator_due_repair_catalogsearch_fulltext', '{"id":"0907647b5156b5ad","counts":{"cataloginventory_stock":1}}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_due_repair_catalog_product_price', '{"id":"87936002df245e3c","counts":{"cataloginventory_stock":1}}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_pending_rebuild_catalogsearch_fulltext', '{"distrusted":false,"dependents":[]}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_pending_rebuild_catalog_product_price', '{"begun":true,"distrusted":false,"dependents":{"catalogsearch_fulltext":"valid\\/2026-11-01 00:00:00"}}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_rebuild_catalog_product_price', '{"rows":[],"indexer":"catalog_product_price","indexerStamp":"invalid\\/<now-1utc>","viewStamp":"idle\\/0\\/<now-1utc>"}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_unpurged_catalog_product_price', '{"since":<now-1s>}');
DELETE FROM m2_indexer_state;
INSERT INTO m2_indexer_state VALUES
('1', 'design_config_grid', 'valid', '2026-11-01 00:00:00', ''),('2', 'customer_grid', 'valid', '2026-11-01 00:00:00', ''),('3', 'catalog_category_product', 'valid', '2026-11-01 00:00:00', ''),('4', 'catalog_product_category', 'valid', '2026-11-01 00:00:00', ''),('5', 'catalogrule_rule', 'valid', '2026-11-01 00:00:00', ''),('6', 'catalog_product_attribute', 'valid', '2026-11-01 00:00:00', ''),('7', 'cataloginventory_stock', 'valid', '<now+1utc>', ''),('8', 'inventory', 'valid', '2026-11-01 00:00:00', ''),('9', 'catalogrule_product', 'valid', '2026-11-01 00:00:00', ''),('10', 'catalog_product_price', 'working', '<now-1utc>', ''),('11', 'catalogsearch_fulltext', 'invalid', '<now-1utc>', '')
;
ALTER TABLE m2_indexer_state AUTO_INCREMENT = 12;
DELETE FROM m2_mview_state;
INSERT INTO m2_mview_state VALUES
('1', 'design_config_dummy', 'disabled', 'idle', '2026-11-01 00:00:00', NULL),('2', 'grid_view', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('3', 'catalog_category_product', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('4', 'catalog_product_category', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('5', 'catalogrule_rule', 'disabled', 'idle', '2026-11-01 00:00:00', NULL),('6', 'catalog_product_attribute', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('7', 'cataloginventory_stock', 'enabled', 'idle', '<now-1utc>', '0'),('8', 'inventory', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('9', 'catalogrule_product', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('10', 'catalog_product_price', 'enabled', 'suspended', '<now-1utc>', '0'),('11', 'catalogsearch_fulltext', 'enabled', 'idle', '2026-11-01 00:00:00', NULL)
;
ALTER TABLE m2_mview_state AUTO_INCREMENT = 16;
