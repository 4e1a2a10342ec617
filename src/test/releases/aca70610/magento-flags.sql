INSERT INTO m2_flag VALUES ('indexer_coordinator_jobs', '{"first":3660}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_purge', '{"tags":["cat_p_1"],"categoriesPurgedAt":0,"view":"grid_view","version":0,"tables":[]}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_report', '{"indexers":["catalogrule_rule","cataloginventory_stock","catalog_product_price","customer_grid"],"fingerprint":"f20d6cc39718fa7c62364f6e5b7fcea6","customWalkers":["catalogrule_rule","cataloginventory_stock","catalog_product_price","grid_view"],"searchChecked":true,"nextJob":3660}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_unpurged_catalog_product_price', '{"since":1798432513}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_cataloginventory_stock', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_catalog_product_price', '{"processed":1,"requeued":0,"outdated":[],"stamp":"idle\\\\/1\\\\/2026-12-28 04:35:13","postponedSince":null,"lastingError":null}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_view_grid_view', '{"processed":0,"requeued":0,"outdated":[],"stamp":"","postponedSince":null,"lastingError":null}');
