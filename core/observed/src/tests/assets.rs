//! Vertices from the tables of a module.

use bronzeward_words::observed::ModuleRule::{Reference, Secret, Syntax, Type};
use serde_json::json;

use super::*;

const TABLE: &str = "cloud/assets/lb.csv";

fn table(text: impl AsRef<[u8]>) -> Files {
    let typed = r#"[assets."lb.csv"]
resource_type = "load_balancer"
columns.port.type = "integer"
columns.weight.type = "float"
columns.public.type = "boolean"
columns.zones.type = "array""#;
    example().adding(MANIFEST, typed).with(TABLE, text)
}

#[test]
fn columns_are_typed_by_the_module_else_text_and_an_empty_field_is_absent() {
    let text = "host,port,weight,public,zones,size\n\
                b,9007199254740993,2,TRUE,\"[\"\"x\"\"]\",04\n\
                a,,,,,\"two,\nlines\"\n";
    let rows = json!({"load_balancer": [
        {"id": "a", "name": "a", "host": "a", "size": "two,\nlines"},
        {"id": "b", "name": "b", "host": "b", "port": 9_007_199_254_740_993_i64, "weight": 2.0,
         "public": true, "zones": ["x"], "size": "04"},
    ]});
    assert_eq!(json!(table(text).modules().assets), rows);
}

#[test]
fn a_table_says_the_same_however_it_was_saved() {
    let plain = table("name,port\nedge-1,443\n").modules();
    for saved in [
        "\u{feff}name,port\r\nedge-1,443\r\n",
        "name,port\redge-1,443",
        "\"name\",\"port\"\n\"edge-1\",\"443\"",
        "name;port\nedge-1;443\n",
        "name\tport\nedge-1\t443\n",
        "\nname, port,,\n\nedge-1 , 443,,\n,,,\n",
    ] {
        assert_eq!(table(saved).modules(), plain, "{saved:?}");
    }
}

#[test]
fn a_table_that_cannot_be_read_is_refused_at_each_line() {
    let text = "name,port,token\r\na,1\r\n\r\nb,4.5\r\na,2\r\n,3\r\nc,1,,x\r\nd,1,lark\r\ne,\"1\r\nf,2\r\n";
    let flaws = [
        (4, Type),
        (5, Syntax),
        (6, Syntax),
        (7, Syntax),
        (8, Secret),
        (9, Syntax),
    ];
    table(text).is_refused(&flaws.map(|(line, rule)| (TABLE, line, rule)));
    table("name,port,port\n").is_refused(&[(TABLE, 1, Syntax)]);
    table("name,Port\na,1").is_refused(&[(TABLE, 1, Reference)]);
    table("name,weight\na,NaN").is_refused(&[(TABLE, 2, Type)]);
    table(b"name\n\xe4").is_refused(&[(TABLE, 2, Syntax)]);
    let machines = "cloud/assets/machine.csv";
    example()
        .with(machines, "name")
        .is_refused(&[(machines, 1, Type)]);
}

#[test]
fn a_type_is_its_files_name_and_the_first_column_names_the_row() {
    let files = example().with("cloud/assets/zone.csv", "code,name\neu,Europe");
    let rows = json!({"zone": [{"id": "eu", "name": "eu", "code": "eu"}]});
    assert_eq!(json!(files.modules().assets), rows);
    assert_eq!(files.read().outline.unused, ["cloud/assets/zone.csv#name"]);
}
