namespace Wetware.Testing.Machines;

/// <summary>Describes log entries, queries and their replies as text, for failure reports.</summary>
internal interface INarrator
{
    string Describe(LogEntry entry);

    string Describe(LogEntry entry, byte[] reply);

    string DescribeQuery(int query);

    string DescribeAnswer(int query, byte[] answer);
}
