-- var/trace:index catalogrule_product 7,purge cat_p_7
DELETE FROM m2_catalogrule;
INSERT INTO m2_catalogrule VALUES
('1', '{"attribute":"quantity_and_stock_status"}', NULL)
;
DELETE FROM m2_catalogrule_product_cl;
INSERT INTO m2_catalogrule_product_cl VALUES
('1', '7')
;
ALTER TABLE m2_catalogrule_product_cl AUTO_INCREMENT = 2;
DELETE FROM m2_flag;
INSERT INTO m2_flag VALUES ('indexer_coordinator_days', '{"1":"2030-01-01","2":"2030-01-01"}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_links', '{"1":2136580865,"100":3857146592}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_links_state', '{"due":false,"time":<now+0s>,"newest":200,"lastLinks":"","confirmed":true}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_purge', '{"tags":[],"categoriesPurgedAt":0,"sent":0}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_report', '{"indexers":["catalogrule_rule","cataloginventory_stock","catalog_product_price","customer_grid","catalogrule_product","catalog_product_category","catalog_category_product","catalog_product_attribute","inventory","catalogsearch_fulltext"],"customWalkers":[],"searchChecked":true,"searchReplacesInOneRequest":true,"unclearableCaches":[],"forksDropLocks":false,"fingerprint":"9c55f04797be6c09433bf4d8cbff0f33","fileCache":false,"nextJob":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_rule_groups', '{"due":true}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_skipped_stock_rules', '{"rules on the stock status of catalogrule_product":{"view":"catalogrule_product","name":"rules on the stock status","error":"SQLSTATE[42S02]: Base table or view not found: 1146 Table \'magento_handover.m2_inventory_reservation\' doesn\'t exist","products":[7],"indexers":{"catalogrule_rule":"valid\\/2026-11-01 00:00:00","cataloginventory_stock":"valid\\/2026-11-01 00:00:00","catalog_product_price":"valid\\/2026-11-01 00:00:00","inventory":"valid\\/2026-11-01 00:00:00","catalogsearch_fulltext":"valid\\/2026-11-01 00:00:00"}}}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_unsalable', '{"websites":{"1":[1],"2":[2]},"rebuilds":"valid\\/2026-11-01 00:00:00 valid\\/2026-11-01 00:00:00 <creation of the stock tables>"}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_cataloginventory_stock', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalogrule_product', '{"processed":1,"requeued":0,"outdated":[],"stamp":"idle\\/1\\/<now+0utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalogsearch_fulltext', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_category_product', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_attribute', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_category', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_price', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_grid_view', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_inventory', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
DELETE FROM m2_indexer_state;
INSERT INTO m2_indexer_state VALUES
('1', 'design_config_grid', 'valid', '2026-11-01 00:00:00', ''),('2', 'customer_grid', 'valid', '2026-11-01 00:00:00', ''),('3', 'catalog_category_product', 'valid', '2026-11-01 00:00:00', ''),('4', 'catalog_product_category', 'valid', '2026-11-01 00:00:00', ''),('5', 'catalogrule_rule', 'valid', '2026-11-01 00:00:00', ''),('6', 'catalog_product_attribute', 'valid', '2026-11-01 00:00:00', ''),('7', 'cataloginventory_stock', 'valid', '2026-11-01 00:00:00', ''),('8', 'inventory', 'valid', '2026-11-01 00:00:00', ''),('9', 'catalogrule_product', 'valid', '2026-11-01 00:00:00', ''),('10', 'catalog_product_price', 'valid', '2026-11-01 00:00:00', ''),('11', 'catalogsearch_fulltext', 'valid', '2026-11-01 00:00:00', '')
;
ALTER TABLE m2_indexer_state AUTO_INCREMENT = 12;
DELETE FROM m2_mview_state;
INSERT INTO m2_mview_state VALUES
('1', 'design_config_dummy', 'disabled', 'idle', '2026-11-01 00:00:00', NULL),('2', 'grid_view', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('3', 'catalog_category_product', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('4', 'catalog_product_category', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('5', 'catalogrule_rule', 'disabled', 'idle', '2026-11-01 00:00:00', NULL),('6', 'catalog_product_attribute', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('7', 'cataloginventory_stock', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('8', 'inventory', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('9', 'catalogrule_product', 'enabled', 'idle', '<now+0utc>', '1'),('10', 'catalog_product_price', 'enabled', 'idle', '2026-11-01 00:00:00', '0'),('11', 'catalogsearch_fulltext', 'enabled', 'idle', '2026-11-01 00:00:00', NULL)
;
ALTER TABLE m2_mview_state AUTO_INCREMENT = 16;
