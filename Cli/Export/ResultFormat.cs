namespace Wetware.Cli.Export;

/// <summary>The forms in which results are exported.</summary>
internal enum ResultFormat
{
    Text,
    Jsonl,
    Csv,
    Warc,
}
