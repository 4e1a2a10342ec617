INSERT INTO m2_flag VALUES ('indexer_coordinator_jobs', '{"first":3660}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_purge', '{"tags":["cat_p_1"],"view":"grid_view","version":0}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_report', '{"indexers":["catalogrule_rule","cataloginventory_stock","catalog_product_price","customer_grid"],"fingerprint":"f20d6cc39718fa7c62364f6e5b7fcea6","nextJob":3660}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_unpurged_catalog_product_price', '{"since":1798200897}');
