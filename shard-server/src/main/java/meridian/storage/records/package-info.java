/// Named records, in which a federated server keeps its agreement state and its chains. Pure.
package meridian.storage.records;
