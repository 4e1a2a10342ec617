-- var/trace:index catalog_product_price 7,index catalogrule_product 7,index catalogrule_product 8,index catalogsearch_fulltext 7,index inventory 507,purge cat_p_7,purge cat_p_8,purge cat_p_507
DELETE FROM m2_catalogrule;
INSERT INTO m2_catalogrule VALUES
('1', '{"attribute":"quantity_and_stock_status"}', NULL)
;
DELETE FROM m2_catalogrule_product_cl;
INSERT INTO m2_catalogrule_product_cl VALUES
('2', '7')
;
ALTER TABLE m2_catalogrule_product_cl AUTO_INCREMENT = 3;
DELETE FROM m2_catalogsearch_fulltext_cl;
INSERT INTO m2_catalogsearch_fulltext_cl VALUES
('1', '7')
;
ALTER TABLE m2_catalogsearch_fulltext_cl AUTO_INCREMENT = 2;
DELETE FROM m2_catalog_product_price_cl;
INSERT INTO m2_catalog_product_price_cl VALUES
('1', '7')
;
ALTER TABLE m2_catalog_product_price_cl AUTO_INCREMENT = 2;
DELETE FROM m2_discount;
INSERT INTO m2_discount VALUES
<6 x ('1+', '1')>,<192 x ('9+', '1')>,<6 x ('1+', '2')>,<192 x ('9+', '2')>,('8', '1'),('7', '1')
;
DELETE FROM m2_document;
INSERT INTO m2_document VALUES
<6 x ('1+', '1')>,<193 x ('8+', '1')>,<6 x ('1+', '2')>,<193 x ('8+', '2')>,('7', '1')
;
DELETE FROM m2_flag;
INSERT INTO m2_flag VALUES ('indexer_coordinator_days', '{"1":"2030-01-01","2":"2030-01-01"}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_links', '{"1":2136580865,"100":3857146592}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_links_state', '{"due":false,"time":<now-1s>,"newest":200,"lastLinks":"","confirmed":true}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_purge', '{"tags":[],"categoriesPurgedAt":0,"sent":0}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_report', '{"indexers":["catalogrule_rule","cataloginventory_stock","catalog_product_price","customer_grid","catalogrule_product","catalog_product_category","catalog_category_product","catalog_product_attribute","inventory","catalogsearch_fulltext"],"customWalkers":[],"searchChecked":true,"searchReplacesInOneRequest":true,"unclearableCaches":[],"forksDropLocks":false,"fingerprint":"9c55f04797be6c09433bf4d8cbff0f33","fileCache":false,"nextJob":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_unsalable', '{"websites":{"1":[1],"2":[2]},"rebuilds":"valid\\/2026-11-01 00:00:00 valid\\/2026-11-01 00:00:00 <creation of the stock tables>"}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_unsalable_0', '{"unsalable 2":[128],"watched 2":[128],"unconfirmed 2":[256]}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_cataloginventory_stock', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalogrule_product', '{"processed":2,"requeued":0,"outdated":[],"stamp":"idle\\/2\\/<now-1utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalogsearch_fulltext', '{"processed":1,"requeued":0,"outdated":[],"stamp":"idle\\/1\\/<now-1utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_category_product', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_attribute', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_category', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_price', '{"processed":1,"requeued":0,"outdated":[],"stamp":"idle\\/1\\/<now-1utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_grid_view', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_inventory', '{"processed":1,"requeued":0,"outdated":[],"stamp":"idle\\/1\\/<now-1utc>","postponedSince":null,"lastingError":null}');
DELETE FROM m2_indexer_state;
INSERT INTO m2_indexer_state VALUES
('1', 'design_config_grid', 'valid', '2026-11-01 00:00:00', ''),('2', 'customer_grid', 'valid', '2026-11-01 00:00:00', ''),('3', 'catalog_category_product', 'valid', '2026-11-01 00:00:00', ''),('4', 'catalog_product_category', 'valid', '2026-11-01 00:00:00', ''),('5', 'catalogrule_rule', 'valid', '2026-11-01 00:00:00', ''),('6', 'catalog_product_attribute', 'valid', '2026-11-01 00:00:00', ''),('7', 'cataloginventory_stock', 'valid', '2026-11-01 00:00:00', ''),('8', 'inventory', 'valid', '2026-11-01 00:00:00', ''),('9', 'catalogrule_product', 'valid', '2026-11-01 00:00:00', ''),('10', 'catalog_product_price', 'valid', '2026-11-01 00:00:00', ''),('11', 'catalogsearch_fulltext', 'valid', '2026-11-01 00:00:00', '')
;
ALTER TABLE m2_indexer_state AUTO_INCREMENT = 12;
DELETE FROM m2_inventory_cl;
INSERT INTO m2_inventory_cl VALUES
('1', '507')
;
ALTER TABLE m2_inventory_cl AUTO_INCREMENT = 2;
DELETE FROM m2_inventory_reservation;
INSERT INTO m2_inventory_reservation VALUES
('2', 'sku-8', '-5')
;
DELETE FROM m2_inventory_stock_2;
INSERT INTO m2_inventory_stock_2 VALUES
('sku-1', '1', '5'),('sku-10', '1', '5'),<10 x ('sku-100+', '1', '5')>,('sku-11', '1', '5'),<10 x ('sku-110+', '1', '5')>,('sku-12', '1', '5'),<10 x ('sku-120+', '1', '5')>,('sku-13', '1', '5'),<10 x ('sku-130+', '1', '5')>,('sku-14', '1', '5'),<10 x ('sku-140+', '1', '5')>,('sku-15', '1', '5'),<10 x ('sku-150+', '1', '5')>,('sku-16', '1', '5'),<10 x ('sku-160+', '1', '5')>,('sku-17', '1', '5'),<10 x ('sku-170+', '1', '5')>,('sku-18', '1', '5'),<10 x ('sku-180+', '1', '5')>,('sku-19', '1', '5'),<10 x ('sku-190+', '1', '5')>,('sku-2', '1', '5'),('sku-20', '1', '5'),('sku-200', '1', '5'),<9 x ('sku-21+', '1', '5')>,('sku-3', '1', '5'),<10 x ('sku-30+', '1', '5')>,('sku-4', '1', '5'),<10 x ('sku-40+', '1', '5')>,('sku-5', '1', '5'),<10 x ('sku-50+', '1', '5')>,('sku-6', '1', '5'),<10 x ('sku-60+', '1', '5')>,('sku-7', '0', '5'),<10 x ('sku-70+', '1', '5')>,('sku-8', '1', '5'),<10 x ('sku-80+', '1', '5')>,('sku-9', '1', '5'),<10 x ('sku-90+', '1', '5')>
;
DELETE FROM m2_mview_state;
INSERT INTO m2_mview_state VALUES
('1', 'design_config_dummy', 'disabled', 'idle', '2026-11-01 00:00:00', NULL),('2', 'grid_view', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('3', 'catalog_category_product', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('4', 'catalog_product_category', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('5', 'catalogrule_rule', 'disabled', 'idle', '2026-11-01 00:00:00', NULL),('6', 'catalog_product_attribute', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('7', 'cataloginventory_stock', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('8', 'inventory', 'enabled', 'idle', '<now-1utc>', '1'),('9', 'catalogrule_product', 'enabled', 'idle', '<now-1utc>', '2'),('10', 'catalog_product_price', 'enabled', 'idle', '<now-1utc>', '1'),('11', 'catalogsearch_fulltext', 'enabled', 'idle', '<now-1utc>', '1')
;
ALTER TABLE m2_mview_state AUTO_INCREMENT = 16;
DELETE FROM m2_price_ws1;
INSERT INTO m2_price_ws1 VALUES
<6 x ('1+', '1')>,<193 x ('8+', '1')>,<6 x ('1+', '2')>,<193 x ('8+', '2')>,('7', '1')
;
DELETE FROM m2_unavailable;
INSERT INTO m2_unavailable VALUES
('2', '8')
;
