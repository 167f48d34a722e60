using System;
using System.Text.RegularExpressions;
using System.Threading.Tasks;

while (await Task.Run(Console.ReadLine) is string line)
{
    string reply = Regex.Replace(line, "\"src\"(.*?)\"dest\"(.*?\"type\":\"\\w+)", "\"dest\"$1\"src\"$2_ok")
        .Replace("\"msg_id\"", "\"in_reply_to\"");
    _ = Task.Delay(line.Contains("\"echo\"") ? 50 : 0).ContinueWith(_ => Console.WriteLine(reply));
}
