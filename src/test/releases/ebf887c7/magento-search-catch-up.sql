-- var/trace:index catalog_product_attribute 201,<999 x index catalog_product_attribute 202+>,<1000 x index catalog_product_category 201+>,<1200 x index catalog_product_price 1+>,<1000 x index catalogrule_product 201+>,<250 x index catalogsearch_fulltext 1+>,<250 x index catalogsearch_fulltext 951+>,purge cat_c_3,<1200 x purge cat_p_1+>
DELETE FROM m2_catalogrule_product_cl;
INSERT INTO m2_catalogrule_product_cl VALUES
('1000', '700')
;
ALTER TABLE m2_catalogrule_product_cl AUTO_INCREMENT = 1001;
DELETE FROM m2_catalogsearch_fulltext_cl;
INSERT INTO m2_catalogsearch_fulltext_cl VALUES
('500', '1200'),<250 x ('501+', '251+')>,<250 x ('751+', '701+')>,<200 x ('1001+', '501+')>
;
ALTER TABLE m2_catalogsearch_fulltext_cl AUTO_INCREMENT = 1201;
DELETE FROM m2_catalog_product_attribute_cl;
INSERT INTO m2_catalog_product_attribute_cl VALUES
('1000', '700')
;
ALTER TABLE m2_catalog_product_attribute_cl AUTO_INCREMENT = 1001;
DELETE FROM m2_catalog_product_category_cl;
INSERT INTO m2_catalog_product_category_cl VALUES
('1000', '700')
;
ALTER TABLE m2_catalog_product_category_cl AUTO_INCREMENT = 1001;
DELETE FROM m2_catalog_product_price_cl;
INSERT INTO m2_catalog_product_price_cl VALUES
('700', '700')
;
ALTER TABLE m2_catalog_product_price_cl AUTO_INCREMENT = 2048;
DELETE FROM m2_flag;
INSERT INTO m2_flag VALUES ('indexer_coordinator_days', '{"1":"2030-01-01","2":"2030-01-01"}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_failed_catalogsearch_fulltext', '{"rows":{"251":1,<249 x "252+":1>,<250 x "701+":1>,<199 x "501+":1>,"700":1},"tags":[]}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_links', '{"1":2136580865,"100":3857146592}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_links_state', '{"due":false,"time":<now-1s>,"newest":200,"lastLinks":"","confirmed":true}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_own_rows_catalogrule_product_cl', '{"ranges":[[1,300],[301,800],[801,1000]]}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_own_rows_catalogsearch_fulltext_cl', '{"ranges":[[1,500],[501,1000],[1001,1200]]}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_own_rows_catalog_product_attribute_cl', '{"ranges":[[1,300],[301,800],[801,1000]]}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_own_rows_catalog_product_category_cl', '{"ranges":[[1,300],[301,800],[801,1000]]}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_pass_test', '{"19d60446-ecd3-46d3-b667-a27911d2f89b":"[indexer-coordinator-pass:next 1 0 eJylVNtu2kAQ\\/Rd\\/ATY2xJuniKAqSqVE0PZpJbR4h7DKZjfaC6VF\\/Htn1iaQNGpNwovF+Jwzt+PZZS6ajGV3bHjBeHZjJGzBTax1UhkRrON84qzhfK5VA5zPopkHEYBnLK\\/YzrMSWc9aGJ5d9tW4F97fJwobHiQelZEoMWXlqK\\/ELVLYbPrl+9erGVI9o+QroXR04DGg2ACDFQY3Cn5SRLAB2+33HtPyTEZINZd5n4TXEX6A88oaT61T2RUReRzg7yx6YmxexLCqkuQKGkMjgtD2YfHsrIxNWOB\\/eLDuV2onRx52lNdHoIsaDuBTTFG9IyZCcGoZaXknyOKI9CBcs16sotYBtp1ggTCaGZXn1e92aMO6z9DSY544bJQ2XfUf2ZGc8F1qxapU9jnDf6O0Fv7axqUGMtyyNcnww2pa+DA1QQV1arriU3pzaKyRJCc\\/W54EpzYgJ9aH1msF21GNJIzLTU9cblV+OMMTCI9f3H9SYA6yjA\\/CBZBXnbfGdV2VRTmuyda0Ud+sQaKn30cMEBHNShnl12l7gr7EduT\\/9vG+PQRrENIfeH2979kYYUttm8cuKV2R9tzAttFRvgrnJErgb+oJ5F0MLy4bdffpFZyCnibauie\\/bAfV2Gj+HtTFQSa9PqOTcdtIOtaigeMtzPZ\\/APb4Cw0= eyJ2aWV3IjpudWxsLCJ2aWV3cyI6eyJjYXRhbG9nc2VhcmNoX2Z1bGx0ZXh0Ijp0cnVlfX0=]"}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_progress', '{"time":<now+0s>,"views":{"catalogsearch_fulltext":{"remaining":700,"seconds":null}}}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_purge', '{"tags":[],"categoriesPurgedAt":<now+0s>,"sent":0}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_report', '{"indexers":["catalogrule_rule","cataloginventory_stock","catalog_product_price","customer_grid","catalogrule_product","catalog_product_category","catalog_category_product","catalog_product_attribute","inventory","catalogsearch_fulltext"],"customWalkers":[],"searchChecked":true,"searchReplacesInOneRequest":true,"unclearableCaches":[],"forksDropLocks":false,"fingerprint":"9c55f04797be6c09433bf4d8cbff0f33","fileCache":false,"nextJob":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_rule_groups', '{"due":true}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_search_catch_up', '{"version":1200}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_unsalable', '{"websites":{"1":[1],"2":[2]},"rebuilds":"valid\\/2026-11-01 00:00:00 valid\\/2026-11-01 00:00:00 <creation of the stock tables>"}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_cataloginventory_stock', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalogrule_product', '{"processed":1000,"requeued":0,"outdated":[],"stamp":"idle\\/1000\\/<now-1utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalogsearch_fulltext', '{"processed":500,"requeued":700,"outdated":[],"stamp":"idle\\/500\\/<now+0utc>","postponedSince":null,"lastingError":null,"requeuedRows":[[501,1000,1],[1001,1200,1]]}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_category_product', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_attribute', '{"processed":1000,"requeued":0,"outdated":[],"stamp":"idle\\/1000\\/<now-1utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_category', '{"processed":1000,"requeued":0,"outdated":[],"stamp":"idle\\/1000\\/<now-1utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_price', '{"processed":700,"requeued":0,"outdated":[],"stamp":"idle\\/700\\/<now-1utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_grid_view', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_inventory', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
DELETE FROM m2_indexer_state;
INSERT INTO m2_indexer_state VALUES
('1', 'design_config_grid', 'valid', '2026-11-01 00:00:00', ''),('2', 'customer_grid', 'valid', '2026-11-01 00:00:00', ''),('3', 'catalog_category_product', 'valid', '2026-11-01 00:00:00', ''),('4', 'catalog_product_category', 'valid', '2026-11-01 00:00:00', ''),('5', 'catalogrule_rule', 'valid', '2026-11-01 00:00:00', ''),('6', 'catalog_product_attribute', 'valid', '2026-11-01 00:00:00', ''),('7', 'cataloginventory_stock', 'valid', '2026-11-01 00:00:00', ''),('8', 'inventory', 'valid', '2026-11-01 00:00:00', ''),('9', 'catalogrule_product', 'valid', '2026-11-01 00:00:00', ''),('10', 'catalog_product_price', 'valid', '2026-11-01 00:00:00', ''),('11', 'catalogsearch_fulltext', 'valid', '2026-11-01 00:00:00', '')
;
ALTER TABLE m2_indexer_state AUTO_INCREMENT = 12;
DELETE FROM m2_mview_state;
INSERT INTO m2_mview_state VALUES
('1', 'design_config_dummy', 'disabled', 'idle', '2026-11-01 00:00:00', NULL),('2', 'grid_view', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('3', 'catalog_category_product', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('4', 'catalog_product_category', 'enabled', 'idle', '<now-1utc>', '1000'),('5', 'catalogrule_rule', 'disabled', 'idle', '2026-11-01 00:00:00', NULL),('6', 'catalog_product_attribute', 'enabled', 'idle', '<now-1utc>', '1000'),('7', 'cataloginventory_stock', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('8', 'inventory', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('9', 'catalogrule_product', 'enabled', 'idle', '<now-1utc>', '1000'),('10', 'catalog_product_price', 'enabled', 'idle', '<now-1utc>', '700'),('11', 'catalogsearch_fulltext', 'enabled', 'idle', '<now+0utc>', '500')
;
ALTER TABLE m2_mview_state AUTO_INCREMENT = 16;
