INSERT INTO m2_flag VALUES ('indexer_coordinator_outdated_catalog_product_price', '{"id":"45e065eff10df082","standing":["cataloginventory_stock"]}');
INSERT INTO m2_flag VALUES ('indexer_coordinator_rebuild_catalog_product_price', '{"rows":[],"indexer":"catalog_product_price","indexerStamp":"invalid\\/2026-11-01 00:00:00","viewStamp":"idle\\/0\\/2026-11-01 00:00:00"}');
