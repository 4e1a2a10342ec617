-- var/trace:index catalog_product_attribute 1191,<9 x index catalog_product_attribute 1192+>,<10 x index catalog_product_category 1191+>,<20 x index catalog_product_price 1+>,index catalog_product_price 100,<20 x index catalog_product_price 1181+>,<10 x index catalogrule_product 1191+>,<20 x index catalogsearch_fulltext 1+>,index catalogsearch_fulltext 100,<20 x index catalogsearch_fulltext 1181+>,<20 x purge cat_p_1+>,purge cat_p_100,<20 x purge cat_p_1181+>
DELETE FROM m2_catalogrule_product_cl;
INSERT INTO m2_catalogrule_product_cl VALUES
('10', '1200')
;
ALTER TABLE m2_catalogrule_product_cl AUTO_INCREMENT = 11;
DELETE FROM m2_catalogsearch_fulltext_cl;
INSERT INTO m2_catalogsearch_fulltext_cl VALUES
('41', '1190')
;
ALTER TABLE m2_catalogsearch_fulltext_cl AUTO_INCREMENT = 42;
DELETE FROM m2_catalog_product_attribute_cl;
INSERT INTO m2_catalog_product_attribute_cl VALUES
('10', '1200')
;
ALTER TABLE m2_catalog_product_attribute_cl AUTO_INCREMENT = 11;
DELETE FROM m2_catalog_product_category_cl;
INSERT INTO m2_catalog_product_category_cl VALUES
('10', '1200'),<10 x ('11+', '1181+')>
;
ALTER TABLE m2_catalog_product_category_cl AUTO_INCREMENT = 21;
DELETE FROM m2_catalog_product_price_cl;
INSERT INTO m2_catalog_product_price_cl VALUES
<80 x ('20+', '20+')>,<1080 x ('101+', '101+')>
;
ALTER TABLE m2_catalog_product_price_cl AUTO_INCREMENT = 2048;
DELETE FROM m2_flag;
INSERT INTO m2_flag VALUES ('indexer_coordinator_days', '{"1":"2030-01-01","2":"2030-01-01"}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_links', '{"1":2136580865,"100":3857146592}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_links_state', '{"due":true,"time":<now+0s>,"newest":200,"lastLinks":"","confirmed":true}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_progress', '{"time":<now+0s>,"views":{"catalog_product_price":{"remaining":1159,"seconds":null}}}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_purge', '{"tags":[],"categoriesPurgedAt":0}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_report', '{"indexers":["catalogrule_rule","cataloginventory_stock","catalog_product_price","customer_grid","catalogrule_product","catalog_product_category","catalog_category_product","catalog_product_attribute","inventory","catalogsearch_fulltext"],"fingerprint":"9c55f04797be6c09433bf4d8cbff0f33","customWalkers":[],"searchChecked":true,"unclearableCaches":[],"fileCache":false,"nextJob":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_rule_groups', '{"due":true}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_cataloginventory_stock', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalogrule_product', '{"processed":10,"requeued":0,"outdated":[],"stamp":"idle\\/10\\/<now+0utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalogsearch_fulltext', '{"processed":41,"requeued":0,"outdated":[],"stamp":"idle\\/41\\/<now+0utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_category_product', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_attribute', '{"processed":10,"requeued":0,"outdated":[],"stamp":"idle\\/10\\/<now+0utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_category', '{"processed":10,"requeued":0,"outdated":[],"stamp":"idle\\/10\\/<now+0utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_price', '{"processed":20,"requeued":0,"outdated":[],"stamp":"idle\\/20\\/<now+0utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_grid_view', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_inventory', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
DELETE FROM m2_indexer_state;
INSERT INTO m2_indexer_state VALUES
('1', 'design_config_grid', 'valid', '2026-11-01 00:00:00', ''),('2', 'customer_grid', 'valid', '2026-11-01 00:00:00', ''),('3', 'catalog_category_product', 'valid', '2026-11-01 00:00:00', ''),('4', 'catalog_product_category', 'valid', '2026-11-01 00:00:00', ''),('5', 'catalogrule_rule', 'valid', '2026-11-01 00:00:00', ''),('6', 'catalog_product_attribute', 'valid', '2026-11-01 00:00:00', ''),('7', 'cataloginventory_stock', 'valid', '2026-11-01 00:00:00', ''),('8', 'inventory', 'valid', '2026-11-01 00:00:00', ''),('9', 'catalogrule_product', 'valid', '2026-11-01 00:00:00', ''),('10', 'catalog_product_price', 'valid', '2026-11-01 00:00:00', ''),('11', 'catalogsearch_fulltext', 'valid', '2026-11-01 00:00:00', '')
;
ALTER TABLE m2_indexer_state AUTO_INCREMENT = 12;
DELETE FROM m2_mview_state;
INSERT INTO m2_mview_state VALUES
('1', 'design_config_dummy', 'disabled', 'idle', '2026-11-01 00:00:00', NULL),('2', 'grid_view', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('3', 'catalog_category_product', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('4', 'catalog_product_category', 'enabled', 'idle', '<now+0utc>', '10'),('5', 'catalogrule_rule', 'disabled', 'idle', '2026-11-01 00:00:00', NULL),('6', 'catalog_product_attribute', 'enabled', 'idle', '<now+0utc>', '10'),('7', 'cataloginventory_stock', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('8', 'inventory', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('9', 'catalogrule_product', 'enabled', 'idle', '<now+0utc>', '10'),('10', 'catalog_product_price', 'enabled', 'idle', '<now+0utc>', '20'),('11', 'catalogsearch_fulltext', 'enabled', 'idle', '<now+0utc>', '41')
;
ALTER TABLE m2_mview_state AUTO_INCREMENT = 16;
