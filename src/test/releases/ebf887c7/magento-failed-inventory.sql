-- var/trace:index catalog_product_attribute 201,<299 x index catalog_product_attribute 202+>,<500 x index catalog_product_attribute 701+>,<300 x index catalog_product_category 201+>,<500 x index catalog_product_category 701+>,<1200 x index catalog_product_price 1+>,<300 x index catalogrule_product 201+>,<500 x index catalogrule_product 701+>,<1200 x index catalogsearch_fulltext 1+>,index inventory 502,purge cat_c_3,<1200 x purge cat_p_1+>
DELETE FROM m2_catalogrule_product_cl;
INSERT INTO m2_catalogrule_product_cl VALUES
('800', '950')
;
ALTER TABLE m2_catalogrule_product_cl AUTO_INCREMENT = 801;
DELETE FROM m2_catalogsearch_fulltext_cl;
INSERT INTO m2_catalogsearch_fulltext_cl VALUES
('1200', '700')
;
ALTER TABLE m2_catalogsearch_fulltext_cl AUTO_INCREMENT = 1201;
DELETE FROM m2_catalog_product_attribute_cl;
INSERT INTO m2_catalog_product_attribute_cl VALUES
('800', '950')
;
ALTER TABLE m2_catalog_product_attribute_cl AUTO_INCREMENT = 801;
DELETE FROM m2_catalog_product_category_cl;
INSERT INTO m2_catalog_product_category_cl VALUES
('800', '950'),<200 x ('801+', '501+')>
;
ALTER TABLE m2_catalog_product_category_cl AUTO_INCREMENT = 1001;
DELETE FROM m2_catalog_product_price_cl;
INSERT INTO m2_catalog_product_price_cl VALUES
('700', '700')
;
ALTER TABLE m2_catalog_product_price_cl AUTO_INCREMENT = 2048;
DELETE FROM m2_flag;
INSERT INTO m2_flag VALUES ('indexer_coordinator_days', '{"1":"2030-01-01","2":"2030-01-01"}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_failed_inventory', '{"rows":{"502":1},"tags":["cat_p_502","cat_p_2","cat_c_3"]}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_links', '{"1":2136580865,"100":3857146592}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_links_state', '{"due":true,"time":<now-2s>,"newest":200,"lastLinks":"","confirmed":true}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_own_rows_catalogrule_product_cl', '{"ranges":[[1,300],[301,800]]}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_own_rows_catalogsearch_fulltext_cl', '{"ranges":[[2,500],[501,1000],[1001,1200]]}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_own_rows_catalog_product_attribute_cl', '{"ranges":[[1,300],[301,800]]}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_own_rows_catalog_product_category_cl', '{"ranges":[[1,300],[301,800],[801,1000]]}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_pass_test', '{"cda2363d-ea1d-4087-b206-e1c5c54ce649":"[indexer-coordinator-pass:last 1 eyJwdXJnZWQiOnRydWUsImJlaGluZCI6WyJpbnZlbnRvcnkiXSwidmlldyI6bnVsbCwidmlld3MiOnsiaW52ZW50b3J5IjpmYWxzZSwiY2F0YWxvZ19wcm9kdWN0X2NhdGVnb3J5Ijp0cnVlLCJjYXRhbG9ncnVsZV9wcm9kdWN0Ijp0cnVlLCJjYXRhbG9nX3Byb2R1Y3RfcHJpY2UiOnRydWUsImNhdGFsb2dfcHJvZHVjdF9hdHRyaWJ1dGUiOnRydWUsImNhdGFsb2dzZWFyY2hfZnVsbHRleHQiOnRydWV9fQ==]"}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_purge', '{"tags":[],"categoriesPurgedAt":<now+0s>,"sent":0}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_report', '{"indexers":["catalogrule_rule","cataloginventory_stock","catalog_product_price","customer_grid","catalogrule_product","catalog_product_category","catalog_category_product","catalog_product_attribute","inventory","catalogsearch_fulltext"],"customWalkers":[],"searchChecked":true,"searchReplacesInOneRequest":true,"unclearableCaches":[],"forksDropLocks":false,"fingerprint":"9c55f04797be6c09433bf4d8cbff0f33","fileCache":false,"nextJob":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_unsalable', '{"websites":{"1":[1],"2":[2]},"rebuilds":"valid\\/2026-11-01 00:00:00 valid\\/2026-11-01 00:00:00 <creation of the stock tables>"}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_cataloginventory_stock', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalogrule_product', '{"processed":800,"requeued":0,"outdated":[],"stamp":"idle\\/800\\/<now-1utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalogsearch_fulltext', '{"processed":1200,"requeued":0,"outdated":[2],"stamp":"idle\\/1200\\/<now+0utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_category_product', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_attribute', '{"processed":800,"requeued":0,"outdated":[],"stamp":"idle\\/800\\/<now+0utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_category', '{"processed":800,"requeued":0,"outdated":[],"stamp":"idle\\/800\\/<now-1utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_price', '{"processed":700,"requeued":0,"outdated":[2],"stamp":"idle\\/700\\/<now-1utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_grid_view', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_inventory', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":<now-1s>,"lastingError":null}');
DELETE FROM m2_indexer_state;
INSERT INTO m2_indexer_state VALUES
('1', 'design_config_grid', 'valid', '2026-11-01 00:00:00', ''),('2', 'customer_grid', 'valid', '2026-11-01 00:00:00', ''),('3', 'catalog_category_product', 'valid', '2026-11-01 00:00:00', ''),('4', 'catalog_product_category', 'valid', '2026-11-01 00:00:00', ''),('5', 'catalogrule_rule', 'valid', '2026-11-01 00:00:00', ''),('6', 'catalog_product_attribute', 'valid', '2026-11-01 00:00:00', ''),('7', 'cataloginventory_stock', 'valid', '2026-11-01 00:00:00', ''),('8', 'inventory', 'valid', '2026-11-01 00:00:00', ''),('9', 'catalogrule_product', 'valid', '2026-11-01 00:00:00', ''),('10', 'catalog_product_price', 'valid', '2026-11-01 00:00:00', ''),('11', 'catalogsearch_fulltext', 'valid', '2026-11-01 00:00:00', '')
;
ALTER TABLE m2_indexer_state AUTO_INCREMENT = 12;
DELETE FROM m2_inventory_cl;
INSERT INTO m2_inventory_cl VALUES
('1', '502')
;
ALTER TABLE m2_inventory_cl AUTO_INCREMENT = 2;
DELETE FROM m2_mview_state;
INSERT INTO m2_mview_state VALUES
('1', 'design_config_dummy', 'disabled', 'idle', '2026-11-01 00:00:00', NULL),('2', 'grid_view', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('3', 'catalog_category_product', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('4', 'catalog_product_category', 'enabled', 'idle', '<now-1utc>', '800'),('5', 'catalogrule_rule', 'disabled', 'idle', '2026-11-01 00:00:00', NULL),('6', 'catalog_product_attribute', 'enabled', 'idle', '<now+0utc>', '800'),('7', 'cataloginventory_stock', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('8', 'inventory', 'enabled', 'idle', '<now-1utc>', NULL),('9', 'catalogrule_product', 'enabled', 'idle', '<now-1utc>', '800'),('10', 'catalog_product_price', 'enabled', 'idle', '<now-1utc>', '700'),('11', 'catalogsearch_fulltext', 'enabled', 'idle', '<now+0utc>', '1200')
;
ALTER TABLE m2_mview_state AUTO_INCREMENT = 16;
