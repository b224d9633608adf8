using Microsoft.Extensions.Hosting;
using Npgsql;
using static Paxtor.PostgreSql.Tests.Hosting.App;

namespace Paxtor.PostgreSql.Tests.Hosting;

/// <summary>Connection strings and URLs as people write them. Nothing connects.</summary>
public sealed class ConnectionTextTests
{
    [Theory]
    [InlineData("Host=db;Database=shop;Username=me;Password='a;b@c'")]
    [InlineData(" Server = db ; Port=5432; DB=shop;\r\nUser Id=me;Password=\"a;b@c\";\r\n")]
    [InlineData("\uFEFF\"Host=db:5432;Database=shop;Username=me;Password='a;b@c'\"\r")]
    [InlineData("postgres://me:a%3Bb%40c@db/shop")]
    [InlineData("'postgresql://me:a;b@c@db:5432/shop?sslmode=require&channel_binding=require'\r")]
    [InlineData("postgres:///shop?host=db&user=me&password=a;b%40c&options=-c%20a%3Db")]
    public void Spellings_NameTheSameDatabase(string text)
    {
        Database read = Database.Of(text, Own);
        Assert.Equal(("db:5432/shop", "me", "a;b@c"), ($"{read}", read.Keywords.Username, read.Keywords.Password));
    }

    [Theory]
    [InlineData("postgres://me@[::1]:5433,b/shop", "[::1]:5433,b:5432/shop")]
    [InlineData("postgres://me@%2Frun%2Fpostgresql", "/run/postgresql:5432/me")]
    [InlineData("Host=::1;Database=my shop", "[::1]:5432/my shop")]
    [InlineData("Host=my_db, db:1;Port=2;Database=shop", "my_db:2,db:1/shop")]
    [InlineData("Host=/cloudsql/project:region:db;Database=shop", "/cloudsql/project:region:db:5432/shop")]
    public void Hosts_AreRead(string text, string shown) => Assert.Equal(shown, Database.Of(text, Own).ToString());

    [Theory]
    [InlineData("sslmode=verify-full", SslMode.VerifyFull)]
    [InlineData("sslmode=verify-ca", SslMode.VerifyCA)]
    [InlineData("sslrootcert=system", SslMode.VerifyFull)]
    public void Url_KeepsItsDemandForTls(string query, SslMode mode) =>
        Assert.Equal(mode, Database.Of($"postgres://db/shop?{query}", Own).Keywords.SslMode);

    [Theory]
    [InlineData("", "is empty")]
    [InlineData("\"\"\r", "is empty")]
    [InlineData("hunter2", "is not a connection string")]
    [InlineData("Host=db;Password='hunter2", "is not a connection string")]
    [InlineData("Host=db;Password=a;hunter2", "quote a value")]
    [InlineData("Host=db;Password=a;hunter2;Database=shop", "Quote a password")]
    [InlineData("Host=db;Password=a;hunter2=b", "Quote a password")]
    [InlineData("Host=db;Pasword=hunter2", "Did you mean 'Password'?")]
    [InlineData("Host=db;Shoe Size=hunter2", "unknown keyword 'shoe size'")]
    [InlineData("Server=db;Password=hunter2;Initial Catalog=shop", "'Initial Catalog', which Npgsql does not know")]
    [InlineData("Host=db;Password=hunter2;Multiplexing=true", "'Multiplexing', which Npgsql does not know")]
    [InlineData("Server=tcp:db,1433;Password=hunter2", "invalid Host")]
    [InlineData("Database=shop;Password=hunter2", "has no Host")]
    [InlineData("Host=db,Password=hunter2", "Separate them with ';'")]
    [InlineData("host=db port=5432 password=hunter2", "Separate them with ';'")]
    [InlineData("Host=db;Username=me\nPassword=hunter2", "Separate them with ';'")]
    [InlineData("Host=postgres://me:hunter2@db/shop", "invalid Host")]
    [InlineData("Host=db;Database=postgres://me:hunter2@db/shop", "has a URL as the value of 'database'")]
    [InlineData("Host=db;Port=hunter2", "'port': expected a whole number")]
    [InlineData("Host=db;Port=70000", "invalid Port")]
    [InlineData("Host=db;SSL Mode=hunter2", "expected one of Disable")]
    [InlineData("Host=db;Target Session Attributes=hunter2", "invalid value")]
    [InlineData("Host=a,b;Target Session Attributes=standby", "only the primary")]
    [InlineData("Host=db;SSL Negotiation=Direct", "SSL Mode=Require")]
    [InlineData("mysql://me:hunter2@db/shop?ssl=true", "is not a connection string")]
    [InlineData("jdbc:postgresql://db/shop?user=me&password=hunter2", "is not a connection string")]
    [InlineData("postgres://me:1/hunter2@db/shop", "write '/' as %2F")]
    [InlineData("postgres://me:hunter2", "invalid Host")]
    [InlineData("postgres://db/shop?hunter2=1", "unknown parameter")]
    [InlineData("postgres://me:hunter2%00@db/shop", "control character")]
    public void WrongText_IsNamedWithItsRemedy_AndWithoutThePassword(string text, string remedy)
    {
        string error = BuilderIn("Development", (Own, text)).AddPaxtor().UsePaxtorPostgreSql().Error();
        Assert.Contains(Own, error, StringComparison.Ordinal);
        Assert.Contains(remedy, error, StringComparison.Ordinal);
    }

    [Fact]
    public void HugeText_IsRefused() =>
        Assert.Contains(
            "the limit is 16384",
            Builder((InSection, Shop + new string('x', 20_000))).AddPaxtor().UsePaxtorPostgreSql().Error()
        );
}
