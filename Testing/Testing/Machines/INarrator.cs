namespace Wetware.Testing.Machines;

/// <summary>Names the entries, queries and replies of a log in reports.</summary>
internal interface INarrator
{
    string Describe(LogEntry entry);

    string Describe(LogEntry entry, byte[] reply);

    string DescribeQuery(int query);

    string DescribeAnswer(int query, byte[] answer);
}
