-- var/periodic-reindexes:1
-- var/shared-rules:on
-- var/trace:purge all_catalogrule_rule
DELETE FROM m2_flag;
INSERT INTO m2_flag VALUES ('indexer_coordinator_due_repair_catalogrule_rule', '{"id":"1e5b970e87ea8437","counts":{"collision:catalogrule_rule":1}}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_due_repair_catalogsearch_fulltext', '{"id":"82a3ac261dd61d38","counts":{"collision:catalogrule_rule":1}}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_due_repair_catalog_product_price', '{"id":"63758b9d5a95cb94","counts":{"collision:catalogrule_rule":1}}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_pending_rebuild_catalogrule_rule', '{"distrusted":true,"dependents":{"catalog_product_price":"valid\\/2026-11-01 00:00:00","catalogsearch_fulltext":"valid\\/2026-11-01 00:00:00"}}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_pending_rebuild_catalogsearch_fulltext', '{"distrusted":false,"dependents":[]}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_pending_rebuild_catalog_product_price', '{"distrusted":false,"dependents":{"catalogsearch_fulltext":"valid\\/2026-11-01 00:00:00"}}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_rebuild_catalogrule_product', '{"rows":[],"indexer":"catalogrule_product","indexerStamp":"valid\\/2026-11-01 00:00:00","viewStamp":"idle\\/2026-11-01 00:00:00"}');
DELETE FROM m2_indexer_state;
INSERT INTO m2_indexer_state VALUES
('1', 'design_config_grid', 'valid', '2026-11-01 00:00:00', ''),('2', 'customer_grid', 'valid', '2026-11-01 00:00:00', ''),('3', 'catalog_category_product', 'valid', '2026-11-01 00:00:00', ''),('4', 'catalog_product_category', 'valid', '2026-11-01 00:00:00', ''),('5', 'catalogrule_rule', 'invalid', '<now+0utc>', ''),('6', 'catalog_product_attribute', 'valid', '2026-11-01 00:00:00', ''),('7', 'cataloginventory_stock', 'valid', '2026-11-01 00:00:00', ''),('8', 'inventory', 'valid', '2026-11-01 00:00:00', ''),('9', 'catalogrule_product', 'valid', '<now+0utc>', ''),('10', 'catalog_product_price', 'invalid', '<now+0utc>', ''),('11', 'catalogsearch_fulltext', 'invalid', '<now+0utc>', '')
;
ALTER TABLE m2_indexer_state AUTO_INCREMENT = 12;
DELETE FROM m2_mview_state;
INSERT INTO m2_mview_state VALUES
('1', 'design_config_dummy', 'disabled', 'idle', '2026-11-01 00:00:00', NULL),('2', 'grid_view', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('3', 'catalog_category_product', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('4', 'catalog_product_category', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('5', 'catalogrule_rule', 'disabled', 'idle', '<now+0utc>', NULL),('6', 'catalog_product_attribute', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('7', 'cataloginventory_stock', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('8', 'inventory', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('9', 'catalogrule_product', 'enabled', 'idle', '<now+0utc>', '0'),('10', 'catalog_product_price', 'enabled', 'idle', '2026-11-01 00:00:00', '0'),('11', 'catalogsearch_fulltext', 'enabled', 'idle', '2026-11-01 00:00:00', NULL)
;
ALTER TABLE m2_mview_state AUTO_INCREMENT = 16;
