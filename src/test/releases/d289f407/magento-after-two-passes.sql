-- var/trace:index catalog_product_attribute 201,<49 x index catalog_product_attribute 202+>,<250 x index catalog_product_attribute 951+>,<50 x index catalog_product_category 201+>,<250 x index catalog_product_category 951+>,<500 x index catalog_product_price 1+>,<500 x index catalog_product_price 701+>,<50 x index catalogrule_product 201+>,<250 x index catalogrule_product 951+>,<500 x index catalogsearch_fulltext 1+>,<500 x index catalogsearch_fulltext 701+>,<500 x purge cat_p_1+>,<500 x purge cat_p_701+>
DELETE FROM m2_catalogrule_product_cl;
INSERT INTO m2_catalogrule_product_cl VALUES
('300', '1200')
;
ALTER TABLE m2_catalogrule_product_cl AUTO_INCREMENT = 301;
DELETE FROM m2_catalogsearch_fulltext_cl;
INSERT INTO m2_catalogsearch_fulltext_cl VALUES
('1000', '950')
;
ALTER TABLE m2_catalogsearch_fulltext_cl AUTO_INCREMENT = 1001;
DELETE FROM m2_catalog_product_attribute_cl;
INSERT INTO m2_catalog_product_attribute_cl VALUES
('300', '1200')
;
ALTER TABLE m2_catalog_product_attribute_cl AUTO_INCREMENT = 301;
DELETE FROM m2_catalog_product_category_cl;
INSERT INTO m2_catalog_product_category_cl VALUES
('300', '1200'),<250 x ('301+', '251+')>,<250 x ('551+', '701+')>
;
ALTER TABLE m2_catalog_product_category_cl AUTO_INCREMENT = 801;
DELETE FROM m2_catalog_product_price_cl;
INSERT INTO m2_catalog_product_price_cl VALUES
<201 x ('500+', '500+')>
;
ALTER TABLE m2_catalog_product_price_cl AUTO_INCREMENT = 2048;
DELETE FROM m2_flag;
INSERT INTO m2_flag VALUES ('indexer_coordinator_days', '{"1":"2030-01-01","2":"2030-01-01"}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_links', '{"1":2136580865,"100":3857146592}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_links_state', '{"due":true,"time":<now-1s>,"newest":200,"lastLinks":"","confirmed":true}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_own_rows_catalogrule_product_cl', '{"ranges":[[1,300]]}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_own_rows_catalogsearch_fulltext_cl', '{"ranges":[[1,500],[501,1000]]}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_own_rows_catalog_product_attribute_cl', '{"ranges":[[1,300]]}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_own_rows_catalog_product_category_cl', '{"ranges":[[1,300],[301,800]]}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_pass_test', '{"9f021d01-4942-4fca-b59e-5aab2fac5a14":"[indexer-coordinator-pass:next 1 0 eJytVV1P2zAU\\/S\\/5Acix46TxnhCgadokULvtKVLlxi61CA7yRwer+t\\/na7cpTB0NsL5EvTn33K9zbzaZ8Tpj2TUjE9ZkX7SQj9Jc9L0RSnPXm6a5ML1umlmnWtk0U69njjvZZCynbGNZEbweOq6b7NNYjhtu7U10YWRPcae0CBRXrCjHUnwNLmx69fnHt\\/NpcLUMgi+56ryRNhgUQ8FIg3Gt5C+wcIbYZru1IWyTCS9jzkU+JuCllz+lsarXFkqHtCk4Nh6F35vco8d6IAtZxUZioGu5411\\/O38wvfCtC09wh1pyjKAcjA8oK7lpV\\/Ol7zonH12CoQQrjpCF\\/\\/K2N08RSCIurw844zu5xz6DYHqEijtn1MI7OQChrRDUqt+pr6Qe09f4mEUfVkYx0PFdPThH\\/C60Yjg14S0D+otqxe1l7xedBFEukpDIu9k6bt2VdsqpnTBpyg9\\/iHEm214LIBQMnRVoMqE4jJ9UmORFQT+WspBGraW46K1LGsVsAwsVQoHK4jNMnBbvjnAvuQ2bejTEGSqrCtUYVZQUVY1QsQ8Kb0KRFBc1wqQgFY3KA61Zx42T4ny3CFVdU1LimoDMQQm2XUkRNH4cgQLC66XSyq7i1Dkcp3RDTq3muC3BJ9d3m87VSnKROjKJh+GZj9JrqUNrn+bW9e3dcOWg\\/uHdYP2fV+D1FtR0n8WtUWIOB\\/eQxbgDcvq2wdaEFlUBtehC9bsxwU1Px18+tp0XL8w5cAL4u7qX4tq7YZ\\/L3dfiBRyMFnRqh5HF3vRe\\/0Na5f51mlg+4pTjVEf8cvJoG\\/MJiOJHaHJaRi+QJySQsDkpX5fBc9jJeR7A2222\\/QPYh9JH eyJ2aWV3IjpudWxsLCJ2aWV3cyI6eyJjYXRhbG9nX3Byb2R1Y3RfY2F0ZWdvcnkiOnRydWUsImNhdGFsb2dydWxlX3Byb2R1Y3QiOnRydWUsImNhdGFsb2dfcHJvZHVjdF9wcmljZSI6dHJ1ZSwiY2F0YWxvZ19wcm9kdWN0X2F0dHJpYnV0ZSI6dHJ1ZSwiY2F0YWxvZ3NlYXJjaF9mdWxsdGV4dCI6dHJ1ZX19]"}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_progress', '{"time":<now-1s>,"views":{"catalog_product_price":{"remaining":200,"seconds":1}}}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_purge', '{"tags":[],"categoriesPurgedAt":0,"sent":0}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_report', '{"indexers":["catalogrule_rule","cataloginventory_stock","catalog_product_price","customer_grid","catalogrule_product","catalog_product_category","catalog_category_product","catalog_product_attribute","inventory","catalogsearch_fulltext"],"customWalkers":[],"searchChecked":true,"searchReplacesInOneRequest":true,"unclearableCaches":[],"forksDropLocks":false,"fingerprint":"9c55f04797be6c09433bf4d8cbff0f33","fileCache":false,"nextJob":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_rule_groups', '{"due":true}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_unsalable', '{"websites":{"1":[1],"2":[2]},"rebuilds":"valid\\/2026-11-01 00:00:00 valid\\/2026-11-01 00:00:00 <creation of the stock tables>"}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_cataloginventory_stock', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalogrule_product', '{"processed":300,"requeued":0,"outdated":[],"stamp":"idle\\/300\\/<now-1utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalogsearch_fulltext', '{"processed":1000,"requeued":0,"outdated":[],"stamp":"idle\\/1000\\/<now-1utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_category_product', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_attribute', '{"processed":300,"requeued":0,"outdated":[],"stamp":"idle\\/300\\/<now-1utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_category', '{"processed":300,"requeued":0,"outdated":[],"stamp":"idle\\/300\\/<now-1utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_price', '{"processed":500,"requeued":0,"outdated":[],"stamp":"idle\\/500\\/<now-1utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_grid_view', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_inventory', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
DELETE FROM m2_indexer_state;
INSERT INTO m2_indexer_state VALUES
('1', 'design_config_grid', 'valid', '2026-11-01 00:00:00', ''),('2', 'customer_grid', 'valid', '2026-11-01 00:00:00', ''),('3', 'catalog_category_product', 'valid', '2026-11-01 00:00:00', ''),('4', 'catalog_product_category', 'valid', '2026-11-01 00:00:00', ''),('5', 'catalogrule_rule', 'valid', '2026-11-01 00:00:00', ''),('6', 'catalog_product_attribute', 'valid', '2026-11-01 00:00:00', ''),('7', 'cataloginventory_stock', 'valid', '2026-11-01 00:00:00', ''),('8', 'inventory', 'valid', '2026-11-01 00:00:00', ''),('9', 'catalogrule_product', 'valid', '2026-11-01 00:00:00', ''),('10', 'catalog_product_price', 'valid', '2026-11-01 00:00:00', ''),('11', 'catalogsearch_fulltext', 'valid', '2026-11-01 00:00:00', '')
;
ALTER TABLE m2_indexer_state AUTO_INCREMENT = 12;
DELETE FROM m2_mview_state;
INSERT INTO m2_mview_state VALUES
('1', 'design_config_dummy', 'disabled', 'idle', '2026-11-01 00:00:00', NULL),('2', 'grid_view', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('3', 'catalog_category_product', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('4', 'catalog_product_category', 'enabled', 'idle', '<now-1utc>', '300'),('5', 'catalogrule_rule', 'disabled', 'idle', '2026-11-01 00:00:00', NULL),('6', 'catalog_product_attribute', 'enabled', 'idle', '<now-1utc>', '300'),('7', 'cataloginventory_stock', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('8', 'inventory', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('9', 'catalogrule_product', 'enabled', 'idle', '<now-1utc>', '300'),('10', 'catalog_product_price', 'enabled', 'idle', '<now-1utc>', '500'),('11', 'catalogsearch_fulltext', 'enabled', 'idle', '<now-1utc>', '1000')
;
ALTER TABLE m2_mview_state AUTO_INCREMENT = 16;
