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
INSERT INTO m2_flag VALUES ('indexer_coordinator_pass_test', '{"56cb3afe-d28c-4259-88a6-c65579462183":"[indexer-coordinator-pass:next 1 0 eJylVNtu2kAQ\\/Rd\\/gS\\/YlM1TRFBVtVIiaPu0Elq8Q1hlsxvthdIi\\/r0zaxNIlbYm4cVifM6Z2\\/HsMxdNxrJbVn1gPPtkJOzATa11UhkRrON86qzhfKFVC5zPo1kEEYBnrKjZ3rMRsp60MDy7GqpxJ7y\\/SxRWHSUelJEoMWOjZqjEZ6Sw+ezjty\\/Xc6R6RsnXQunowGNAsRyDNQa3Cn5QRLCc7Q8Hj2l5JiOkmkfFkIQ3Eb6D88oaT61T2TUReczxdxE9MbbPYljViORKGkMrgtD2fvnkrIxtWOJ\\/uLfuZ2qnQB52VExOQBc1HMHnmLJ+RUyE4NQq0vLOkOUJ6UG4drNcR60D7HrBEmE0MyrPq1\\/d0KrJkKGlxyJxWJM2XQ8f2Ymc8H1qxepU9iXD\\/0NpI\\/yNjSsNZLhVZ5LqzWpa+DAzQQV1brryXXoLaK2RJCffW54Ep7Ygp9aHzmsl21ONJIzLTU9cbj16c4ZHEB6\\/uP+kwBxkGR+ECyCve2+NJ5O6aqq8JlvTRn27AYmefh2RIyKatTLKb9L2BH2J3cj\\/7eNDdwg2IKQ\\/8oZ637Mxwlbatg99Uroi3bmBXaujfBEuSJTAX9UjyNsYnl3W9PfpBZyCnibauae46gbV2mj+Mqjm+PqCTsZdI+lYixZOtzA7\\/AbdGwr6 eyJ2aWV3IjpudWxsLCJ2aWV3cyI6eyJjYXRhbG9nc2VhcmNoX2Z1bGx0ZXh0Ijp0cnVlfX0=]"}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_progress', '{"time":<now-1s>,"views":{"catalogsearch_fulltext":{"remaining":700,"seconds":null}}}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_purge', '{"tags":[],"categoriesPurgedAt":<now-1s>,"sent":0}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_report', '{"indexers":["catalogrule_rule","cataloginventory_stock","catalog_product_price","customer_grid","catalogrule_product","catalog_product_category","catalog_category_product","catalog_product_attribute","inventory","catalogsearch_fulltext"],"customWalkers":[],"searchChecked":true,"searchReplacesInOneRequest":true,"unclearableCaches":[],"forksDropLocks":false,"fingerprint":"9c55f04797be6c09433bf4d8cbff0f33","fileCache":false,"nextJob":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_rule_groups', '{"due":true}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_search_catch_up', '{"version":1200}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_unsalable', '{"websites":{"1":[1],"2":[2]},"rebuilds":"valid\\/2026-11-01 00:00:00 valid\\/2026-11-01 00:00:00 <creation of the stock tables>"}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_cataloginventory_stock', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalogrule_product', '{"processed":1000,"requeued":0,"outdated":[],"stamp":"idle\\/1000\\/<now-1utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalogsearch_fulltext', '{"processed":500,"requeued":700,"outdated":[],"stamp":"idle\\/500\\/<now-1utc>","postponedSince":null,"lastingError":null,"requeuedRows":[[501,1000,1],[1001,1200,1]]}');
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
('1', 'design_config_dummy', 'disabled', 'idle', '2026-11-01 00:00:00', NULL),('2', 'grid_view', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('3', 'catalog_category_product', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('4', 'catalog_product_category', 'enabled', 'idle', '<now-1utc>', '1000'),('5', 'catalogrule_rule', 'disabled', 'idle', '2026-11-01 00:00:00', NULL),('6', 'catalog_product_attribute', 'enabled', 'idle', '<now-1utc>', '1000'),('7', 'cataloginventory_stock', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('8', 'inventory', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('9', 'catalogrule_product', 'enabled', 'idle', '<now-1utc>', '1000'),('10', 'catalog_product_price', 'enabled', 'idle', '<now-1utc>', '700'),('11', 'catalogsearch_fulltext', 'enabled', 'idle', '<now-1utc>', '500')
;
ALTER TABLE m2_mview_state AUTO_INCREMENT = 16;
