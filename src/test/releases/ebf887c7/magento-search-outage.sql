-- var/search:down
-- var/trace:index catalog_product_price 1,index catalog_product_price 2,index cataloginventory_stock 1,index catalogsearch_fulltext 2
DELETE FROM m2_cataloginventory_stock_status;
INSERT INTO m2_cataloginventory_stock_status VALUES
('1', '0', '0', '5'),<199 x ('2+', '1', '1', '5')>
;
DELETE FROM m2_catalogsearch_fulltext_cl;
INSERT INTO m2_catalogsearch_fulltext_cl VALUES
('1', '2'),('2', '1')
;
ALTER TABLE m2_catalogsearch_fulltext_cl AUTO_INCREMENT = 3;
DELETE FROM m2_catalog_product_price_cl;
INSERT INTO m2_catalog_product_price_cl VALUES
('11', '1')
;
ALTER TABLE m2_catalog_product_price_cl AUTO_INCREMENT = 12;
DELETE FROM m2_flag;
INSERT INTO m2_flag VALUES ('indexer_coordinator_days', '{"1":"2030-01-01","2":"2030-01-01"}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_failed_catalogsearch_fulltext', '{"rows":{"2":1,"1":1},"tags":[]}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_links', '{"1":2136580865,"100":3857146592}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_links_state', '{"due":false,"time":<now-1s>,"newest":200,"lastLinks":"","confirmed":true}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_pass_test', '{"dc1bf2f8-92cf-451c-aefa-2ca5470dbfd2":"[indexer-coordinator-pass:last 1 eyJoZWxkIjp0cnVlLCJoZWxkUmVidWlsZHMiOltdLCJwdXJnZWQiOmZhbHNlLCJiZWhpbmQiOlsiY2F0YWxvZ3NlYXJjaF9mdWxsdGV4dCJdLCJ2aWV3IjpudWxsLCJ2aWV3cyI6eyJjYXRhbG9nc2VhcmNoX2Z1bGx0ZXh0IjpmYWxzZX19]"}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_purge', '{"tags":["cat_p_1","cat_c_3","cat_p_2"],"categoriesPurgedAt":0,"sent":0}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_report', '{"indexers":["catalogrule_rule","cataloginventory_stock","catalog_product_price","customer_grid","catalogrule_product","catalog_product_category","catalog_category_product","catalog_product_attribute","inventory","catalogsearch_fulltext"],"customWalkers":[],"searchChecked":true,"searchReplacesInOneRequest":true,"unclearableCaches":[],"forksDropLocks":false,"fingerprint":"9c55f04797be6c09433bf4d8cbff0f33","fileCache":false,"nextJob":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_search_outage', '{"since":<now-1s>,"listingsDue":true,"listingsPurgedAt":0}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_unsalable', '{"websites":{"1":[1],"2":[2]},"rebuilds":"valid\\/2026-11-01 00:00:00 valid\\/2026-11-01 00:00:00 <creation of the stock tables>"}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_unsalable_0', '{"unsalable 1":[2],"watched 1":[2]}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_cataloginventory_stock', '{"processed":1,"requeued":0,"outdated":[],"stamp":"idle\\/1\\/<now-1utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalogrule_product', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalogsearch_fulltext', '{"processed":0,"requeued":2,"outdated":[],"stamp":"","postponedSince":<now-1s>,"lastingError":null,"requeuedRows":[[1,2,1]]}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_category_product', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_attribute', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_category', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_price', '{"processed":11,"requeued":0,"outdated":[],"stamp":"idle\\/11\\/<now-1utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_grid_view', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_inventory', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
DELETE FROM m2_indexer_state;
INSERT INTO m2_indexer_state VALUES
('1', 'design_config_grid', 'valid', '2026-11-01 00:00:00', ''),('2', 'customer_grid', 'valid', '2026-11-01 00:00:00', ''),('3', 'catalog_category_product', 'valid', '2026-11-01 00:00:00', ''),('4', 'catalog_product_category', 'valid', '2026-11-01 00:00:00', ''),('5', 'catalogrule_rule', 'valid', '2026-11-01 00:00:00', ''),('6', 'catalog_product_attribute', 'valid', '2026-11-01 00:00:00', ''),('7', 'cataloginventory_stock', 'valid', '2026-11-01 00:00:00', ''),('8', 'inventory', 'valid', '2026-11-01 00:00:00', ''),('9', 'catalogrule_product', 'valid', '2026-11-01 00:00:00', ''),('10', 'catalog_product_price', 'valid', '2026-11-01 00:00:00', ''),('11', 'catalogsearch_fulltext', 'valid', '2026-11-01 00:00:00', '')
;
ALTER TABLE m2_indexer_state AUTO_INCREMENT = 12;
DELETE FROM m2_mview_state;
INSERT INTO m2_mview_state VALUES
('1', 'design_config_dummy', 'disabled', 'idle', '2026-11-01 00:00:00', NULL),('2', 'grid_view', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('3', 'catalog_category_product', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('4', 'catalog_product_category', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('5', 'catalogrule_rule', 'disabled', 'idle', '2026-11-01 00:00:00', NULL),('6', 'catalog_product_attribute', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('7', 'cataloginventory_stock', 'enabled', 'idle', '<now-1utc>', '1'),('8', 'inventory', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('9', 'catalogrule_product', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('10', 'catalog_product_price', 'enabled', 'idle', '<now-1utc>', '11'),('11', 'catalogsearch_fulltext', 'enabled', 'idle', '<now-1utc>', NULL)
;
ALTER TABLE m2_mview_state AUTO_INCREMENT = 16;
DELETE FROM m2_shown;
INSERT INTO m2_shown VALUES
('1', '10', '10'),('2', '35', '20'),('3', '30', '30'),('4', '40', '40'),('5', '50', '50'),('6', '60', '60'),('7', '70', '70'),('8', '80', '80'),('9', '90', '90')
;
