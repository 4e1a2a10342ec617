-- var/fault-caller:always-throw
-- var/trace:index catalog_product_price 7,index catalogsearch_fulltext 7,purge cat_p_7
DELETE FROM m2_catalogsearch_fulltext_cl;
INSERT INTO m2_catalogsearch_fulltext_cl VALUES
('2', '7')
;
ALTER TABLE m2_catalogsearch_fulltext_cl AUTO_INCREMENT = 3;
DELETE FROM m2_catalog_product_price_cl;
INSERT INTO m2_catalog_product_price_cl VALUES
('2', '7')
;
ALTER TABLE m2_catalog_product_price_cl AUTO_INCREMENT = 3;
DELETE FROM m2_flag;
INSERT INTO m2_flag VALUES ('indexer_coordinator_purge', '{"tags":[],"categoriesPurgedAt":0,"sent":0}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_skipped_repairs', '{"deleted products of catalog_product_price":{"view":"catalog_product_price","name":"deleted products","error":"injected at caller","products":[7],"indexers":{"cataloginventory_stock":"valid\\/2026-11-01 00:00:00","catalog_product_price":"valid\\/2026-11-01 00:00:00","catalogrule_product":"valid\\/2026-11-01 00:00:00","catalog_product_category":"valid\\/2026-11-01 00:00:00","catalog_product_attribute":"valid\\/2026-11-01 00:00:00","inventory":"valid\\/2026-11-01 00:00:00","catalogsearch_fulltext":"valid\\/2026-11-01 00:00:00"}}}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_skipped_salable_again', '{"products that are salable again of catalog_product_price":{"view":"catalog_product_price","name":"products that are salable again","error":"injected at caller","products":[7],"indexers":{"catalogrule_rule":"valid\\/2026-11-01 00:00:00","cataloginventory_stock":"valid\\/2026-11-01 00:00:00","catalog_product_price":"valid\\/2026-11-01 00:00:00","inventory":"valid\\/2026-11-01 00:00:00","catalogsearch_fulltext":"valid\\/2026-11-01 00:00:00"}},"products that are salable again of catalogsearch_fulltext":{"view":"catalogsearch_fulltext","name":"products that are salable again","error":"injected at caller","products":[7],"indexers":{"catalogrule_rule":"valid\\/2026-11-01 00:00:00","cataloginventory_stock":"valid\\/2026-11-01 00:00:00","catalog_product_price":"valid\\/2026-11-01 00:00:00","inventory":"valid\\/2026-11-01 00:00:00","catalogsearch_fulltext":"valid\\/2026-11-01 00:00:00"}}}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_unsalable', '{"websites":null,"rebuilds":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_cataloginventory_stock', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalogrule_product', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalogsearch_fulltext', '{"processed":2,"requeued":0,"outdated":[],"stamp":"idle\\/2\\/<now+0utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_category_product', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_attribute', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_category', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_price', '{"processed":2,"requeued":0,"outdated":[],"stamp":"idle\\/2\\/<now+0utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_grid_view', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_inventory', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
DELETE FROM m2_indexer_state;
INSERT INTO m2_indexer_state VALUES
('1', 'design_config_grid', 'valid', '2026-11-01 00:00:00', ''),('2', 'customer_grid', 'valid', '2026-11-01 00:00:00', ''),('3', 'catalog_category_product', 'valid', '2026-11-01 00:00:00', ''),('4', 'catalog_product_category', 'valid', '2026-11-01 00:00:00', ''),('5', 'catalogrule_rule', 'valid', '2026-11-01 00:00:00', ''),('6', 'catalog_product_attribute', 'valid', '2026-11-01 00:00:00', ''),('7', 'cataloginventory_stock', 'valid', '2026-11-01 00:00:00', ''),('8', 'inventory', 'valid', '2026-11-01 00:00:00', ''),('9', 'catalogrule_product', 'valid', '2026-11-01 00:00:00', ''),('10', 'catalog_product_price', 'valid', '2026-11-01 00:00:00', ''),('11', 'catalogsearch_fulltext', 'valid', '2026-11-01 00:00:00', '')
;
ALTER TABLE m2_indexer_state AUTO_INCREMENT = 12;
DELETE FROM m2_mview_state;
INSERT INTO m2_mview_state VALUES
('1', 'design_config_dummy', 'disabled', 'idle', '2026-11-01 00:00:00', NULL),('2', 'grid_view', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('3', 'catalog_category_product', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('4', 'catalog_product_category', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('5', 'catalogrule_rule', 'disabled', 'idle', '2026-11-01 00:00:00', NULL),('6', 'catalog_product_attribute', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('7', 'cataloginventory_stock', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('8', 'inventory', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('9', 'catalogrule_product', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('10', 'catalog_product_price', 'enabled', 'idle', '<now+0utc>', '2'),('11', 'catalogsearch_fulltext', 'enabled', 'idle', '<now+0utc>', '2')
;
ALTER TABLE m2_mview_state AUTO_INCREMENT = 16;
