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
INSERT INTO m2_flag VALUES ('indexer_coordinator_pass_test', '{"ced0819e-a619-470f-b785-29e47cfe0507":"[indexer-coordinator-pass:next 1 0 eJytVW1P2zAQ\\/i\\/5AShx4iT2PiFA07RJILrtU6TKjQ21CDbySwer+t\\/ns9sUpo4GWFUpyuW55853z53XmfEqo9klLVvaZV8UF4\\/CnGltuFTMadN1Z0arrpsNshddd+3VzDEnuowWmK4trYLXw8BUl32aynHFrL2KLrTcUdxJxQPFBa3qqRRfgwu9vvj849vpdXC1FILfMDl4I2wwSJoHIw7GlRS\\/wMJoTtebjQ1hu4x7EXOuiikBz734KYyVWlk4OqSNwbHzefi9yT16rEaykFUsJAK6njk26Nv5g9Hc9y48wR3OUqAcjoPQHmUFM\\/1yfuOHwYlHl2B5glUHyMK7uNXmKQLLiCvIHmf8IHbYZxCED1Ax54xceCdGIJQVglr5O9W1JFPqGh+z6EPrKAY8vap754jfhpYUpSK8pUF\\/US2ZPdd+MQgQ5SIJqXw328Csu1BOOrkVJk75oQ8xzkSvFQdCTvOTCmNcViT8SYNxW38sYy6MXAl+pq1LEkV0DfMUIoHI4jM0HFfvjnAvmA2DejDESV6jktSobUjR5iRv0S5o+NISUqG2rJu6qJqqjsIDqVnHjBP8dDsHDSG4QlXdgMpBCLZfCh4kfhiRB4RXN1JJu4xNZ7Cb0go5NpnThgQdnd5N2lZLwXiqSBv3wjMfqVZChdI+za3T\\/d245OD847fR+j+XwOslIHiXxa2RfA77dp\\/FtP1xfLXB0IQSNQG1GMLpt22ClZ52v3jsB89fmAvgBPB3eS\\/4pXfjONfby+IFHIwWdGrHlsXaaK\\/+Ia169zl1rJiwyVE6R7w4WbRNuQGi+POcFEcr9QJ5RAIJW2D0ugyew472cw\\/ebLLNH9+h0l0= eyJ2aWV3IjpudWxsLCJ2aWV3cyI6eyJjYXRhbG9nX3Byb2R1Y3RfY2F0ZWdvcnkiOnRydWUsImNhdGFsb2dydWxlX3Byb2R1Y3QiOnRydWUsImNhdGFsb2dfcHJvZHVjdF9wcmljZSI6dHJ1ZSwiY2F0YWxvZ19wcm9kdWN0X2F0dHJpYnV0ZSI6dHJ1ZSwiY2F0YWxvZ3NlYXJjaF9mdWxsdGV4dCI6dHJ1ZX19]"}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_progress', '{"time":<now+0s>,"views":{"catalog_product_price":{"remaining":200,"seconds":1}}}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_purge', '{"tags":[],"categoriesPurgedAt":0,"sent":0}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_report', '{"indexers":["catalogrule_rule","cataloginventory_stock","catalog_product_price","customer_grid","catalogrule_product","catalog_product_category","catalog_category_product","catalog_product_attribute","inventory","catalogsearch_fulltext"],"customWalkers":[],"searchChecked":true,"searchReplacesInOneRequest":true,"unclearableCaches":[],"forksDropLocks":false,"fingerprint":"9c55f04797be6c09433bf4d8cbff0f33","fileCache":false,"nextJob":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_rule_groups', '{"due":true}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_unsalable', '{"websites":{"1":[1],"2":[2]},"rebuilds":"valid\\/2026-11-01 00:00:00 valid\\/2026-11-01 00:00:00 <creation of the stock tables>"}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_cataloginventory_stock', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalogrule_product', '{"processed":300,"requeued":0,"outdated":[],"stamp":"idle\\/300\\/<now+0utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalogsearch_fulltext', '{"processed":1000,"requeued":0,"outdated":[],"stamp":"idle\\/1000\\/<now+0utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_category_product', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_attribute', '{"processed":300,"requeued":0,"outdated":[],"stamp":"idle\\/300\\/<now+0utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_category', '{"processed":300,"requeued":0,"outdated":[],"stamp":"idle\\/300\\/<now-1utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_price', '{"processed":500,"requeued":0,"outdated":[],"stamp":"idle\\/500\\/<now+0utc>","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_grid_view', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_inventory', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
DELETE FROM m2_indexer_state;
INSERT INTO m2_indexer_state VALUES
('1', 'design_config_grid', 'valid', '2026-11-01 00:00:00', ''),('2', 'customer_grid', 'valid', '2026-11-01 00:00:00', ''),('3', 'catalog_category_product', 'valid', '2026-11-01 00:00:00', ''),('4', 'catalog_product_category', 'valid', '2026-11-01 00:00:00', ''),('5', 'catalogrule_rule', 'valid', '2026-11-01 00:00:00', ''),('6', 'catalog_product_attribute', 'valid', '2026-11-01 00:00:00', ''),('7', 'cataloginventory_stock', 'valid', '2026-11-01 00:00:00', ''),('8', 'inventory', 'valid', '2026-11-01 00:00:00', ''),('9', 'catalogrule_product', 'valid', '2026-11-01 00:00:00', ''),('10', 'catalog_product_price', 'valid', '2026-11-01 00:00:00', ''),('11', 'catalogsearch_fulltext', 'valid', '2026-11-01 00:00:00', '')
;
ALTER TABLE m2_indexer_state AUTO_INCREMENT = 12;
DELETE FROM m2_mview_state;
INSERT INTO m2_mview_state VALUES
('1', 'design_config_dummy', 'disabled', 'idle', '2026-11-01 00:00:00', NULL),('2', 'grid_view', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('3', 'catalog_category_product', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('4', 'catalog_product_category', 'enabled', 'idle', '<now-1utc>', '300'),('5', 'catalogrule_rule', 'disabled', 'idle', '2026-11-01 00:00:00', NULL),('6', 'catalog_product_attribute', 'enabled', 'idle', '<now+0utc>', '300'),('7', 'cataloginventory_stock', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('8', 'inventory', 'enabled', 'idle', '2026-11-01 00:00:00', NULL),('9', 'catalogrule_product', 'enabled', 'idle', '<now+0utc>', '300'),('10', 'catalog_product_price', 'enabled', 'idle', '<now+0utc>', '500'),('11', 'catalogsearch_fulltext', 'enabled', 'idle', '<now+0utc>', '1000')
;
ALTER TABLE m2_mview_state AUTO_INCREMENT = 16;
