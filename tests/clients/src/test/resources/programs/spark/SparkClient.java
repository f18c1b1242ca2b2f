import java.util.Properties;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;

/// Writes a table from four partitions, and reads it in four through another node.
public final class SparkClient {
    public static void main(String[] urls) {
        Properties login = new Properties();
        login.setProperty("user", System.getenv("PGUSER"));
        login.setProperty("password", System.getenv("PGPASSWORD"));
        SparkSession spark =
                SparkSession.builder()
                        .master("local[4]")
                        .config("spark.ui.enabled", false)
                        .config("spark.driver.host", "127.0.0.1")
                        .config("spark.driver.bindAddress", "127.0.0.1")
                        .config("spark.sql.shuffle.partitions", 4)
                        .getOrCreate();
        Dataset<Row> written =
                spark.range(0, 10_000, 1, 4)
                        .selectExpr(
                                "id",
                                "concat('shop ', id % 3) AS shop",
                                "cast(id / 100 AS decimal(8, 2)) AS price",
                                "timestamp_seconds(id) AS at",
                                "array(id, 1) AS ids");
        written.write().jdbc(urls[0], "sale", login);
        written.write().mode("overwrite").option("truncate", true).jdbc(urls[0], "sale", login);

        Dataset<Row> read = spark.read().jdbc(urls[1], "sale", "id", 0, 10_000, 4, login);
        System.out.println(
                "partitions="
                        + read.rdd().getNumPartitions()
                        + " rows="
                        + read.count()
                        + " differences="
                        + read.exceptAll(written).count());
        read.where("id < 6")
                .groupBy("shop")
                .sum("price")
                .toDF("shop", "total")
                .write()
                .jdbc(urls[1], "total", login);
        spark.stop();
    }
}
