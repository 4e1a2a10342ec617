redis: { uris: ["redis://127.0.0.1:1/2"] }
lock: { ttl: 3s }
indexers: { price: { group: [a, b], schedule: "*/5 1-3 * jan L", env: { A: b } } }
