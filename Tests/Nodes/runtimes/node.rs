use std::{io, thread, time::Duration};

fn main() {
    for line in io::stdin().lines().map(Result::unwrap) {
        thread::spawn(move || {
            if line.contains("\"echo\"") {
                thread::sleep(Duration::from_millis(50));
            }
            let swapped = line.replace("\"dest\"", "\"src\"").replacen("\"src\"", "\"dest\"", 1);
            let typed = swapped.replace(":\"init\"", ":\"init_ok\"").replace(":\"echo\"", ":\"echo_ok\"");
            println!("{}", typed.replace("\"msg_id\"", "\"in_reply_to\""));
        });
    }
}
