-- var/shared-rules:on
-- var/trace:purge all_catalog_product_price,purge all_catalogrule_rule,purge all_catalogsearch_fulltext
DELETE FROM m2_flag;
INSERT INTO m2_flag VALUES ('indexer_coordinator_collision_catalogrule_rule', '{"since":<now-1s>,"stamp":"valid\\/<now+0utc>","counts":{"collision:catalogrule_rule":1},"standing":[]}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_days', '{"1":"2030-01-01","2":"2030-01-01"}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_links', '{"1":2136580865,"100":3857146592}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_links_state', '{"due":false,"time":<now+0s>,"newest":200,"lastLinks":"","confirmed":true}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_pass_test', '{"413a6471-0c0f-4808-8587-566de5980512":"[indexer-coordinator-pass:last 1 eyJ2aWV3IjpudWxsLCJ2aWV3cyI6e319]"}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_rebuild_catalogrule_product', '{"rows":[],"indexer":"catalogrule_product","indexerStamp":"valid\\/<now-1utc>","viewStamp":"idle\\/2026-11-01 00:00:00"}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_report', '{"indexers":["catalogrule_rule","cataloginventory_stock","catalog_product_price","customer_grid","catalogrule_product","catalog_product_category","catalog_category_product","catalog_product_attribute","inventory","catalogsearch_fulltext"],"customWalkers":["catalogrule_rule","cataloginventory_stock","catalog_product_price","grid_view","catalogrule_product","catalog_product_category","catalog_category_product","catalog_product_attribute","inventory","catalogsearch_fulltext"],"searchChecked":true,"searchReplacesInOneRequest":false,"unclearableCaches":[],"forksDropLocks":false,"fingerprint":"c4afd99de1ce6a5bd0c9d092085253ec","fileCache":false,"nextJob":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_unsalable', '{"websites":{"1":[1],"2":[2]},"rebuilds":"valid\\/2026-11-01 00:00:00 valid\\/2026-11-01 00:00:00 <creation of the stock tables>"}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_cataloginventory_stock', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalogrule_product', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalogsearch_fulltext', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_category_product', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_attribute', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_category', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_price', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_grid_view', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_inventory', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
DELETE FROM m2_indexer_state;
INSERT INTO m2_indexer_state VALUES
('1', 'design_config_grid', 'valid', '2026-11-01 00:00:00', ''),('2', 'customer_grid', 'valid', '2026-11-01 00:00:00', ''),('3', 'catalog_category_product', 'valid', '2026-11-01 00:00:00', ''),('4', 'catalog_product_category', 'valid', '2026-11-01 00:00:00', ''),('5', 'catalogrule_rule', 'valid', '<now+1utc>', ''),('6', 'catalog_product_attribute', 'valid', '2026-11-01 00:00:00', ''),('7', 'cataloginventory_stock', 'valid', '2026-11-01 00:00:00', ''),('8', 'inventory', 'valid', '2026-11-01 00:00:00', ''),('9', 'catalogrule_product', 'valid', '<now+1utc>', ''),('10', 'catalog_product_price', 'valid', '<now+0utc>', ''),('11', 'catalogsearch_fulltext', 'valid', '<now+0utc>', '')
;
ALTER TABLE m2_indexer_state AUTO_INCREMENT = 12;
DELETE FROM m2_mview_state;
INSERT INTO m2_mview_state VALUES
('1', 'design_config_dummy', 'disabled', 'idle', '2026-11-01 00:00:00', NULL),('2', 'grid_view', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('3', 'catalog_category_product', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('4', 'catalog_product_category', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('5', 'catalogrule_rule', 'disabled', 'idle', '<now+0utc>', NULL),('6', 'catalog_product_attribute', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('7', 'cataloginventory_stock', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('8', 'inventory', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('9', 'catalogrule_product', 'enabled', 'idle', '<now+0utc>', '0'),('10', 'catalog_product_price', 'enabled', 'idle', '<now+0utc>', '0'),('11', 'catalogsearch_fulltext', 'enabled', 'idle', '<now+0utc>', '0')
;
ALTER TABLE m2_mview_state AUTO_INCREMENT = 16;
